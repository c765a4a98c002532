import { describe, expect, it } from 'vitest'
import { brokersToStopForAlarms } from '../../../src/incident/detectors/alarm.js'
import { alarmsFromFindings } from '../../../src/incident/detectors/alarms.js'
import {
  mayElectUncleanlyByControllerSetting,
  mayElectUncleanlyByUnknownSetting,
} from '../../../src/incident/detectors/unclean-elections.js'
import type { PartitionEvidence, ReplicaRead } from '../../../src/kafka/cluster/replica-log.js'
import type { BrokerState, PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'
import { touchesAlone, touchFindings } from './detected.js'
import { PlayedNight } from './played-night.js'

const log = (broker: number, end: number) =>
  replicaLog(broker, { logStartOffset: 0, logEndOffset: end, epochs: end === 0 ? [] : [[0, 0]] })
const LED_BY_1 = { isr: [], elr: [1], lastKnownElr: [1] }

interface Case {
  readonly evidence: PartitionEvidence
  readonly context: PlanningContext
}

/** Replicas in the order 3, 1, 2; those not in `read` are down. */
function offline(
  unclean: boolean | null,
  read: readonly ReplicaRead[],
  roles: Pick<PartitionState, 'isr' | 'elr' | 'lastKnownElr'> = LED_BY_1,
  topic = 't',
): Case {
  const replicas = [3, 1, 2].map((id) => read.find(({ broker }) => broker === id) ?? notRead(id, 'down'))
  const down = replicas.filter(({ kind }) => kind === 'notRead').map(({ broker }) => broker)
  const states = [1, 2, 3].map((id): [number, BrokerState] => [id, down.includes(id) ? 'down' : 'up'])
  const config = { minInsyncReplicas: 1, cleanupPolicy: 'delete', remoteStorage: false }
  return {
    evidence: {
      state: {
        topic,
        topicId: null,
        partition: 0,
        leader: null,
        leaderEpoch: 4,
        replicas: [3, 1, 2],
        offlineReplicas: down,
        ...roles,
      },
      replicas,
      readAt: new Date(0),
    },
    context: planningContext(new Map(states), {
      topicConfigs: new Map([[topic, { ...config, uncleanLeaderElection: unclean }]]),
    }),
  }
}

const BROKERS = [1, 2, 3].map((id) => ({
  id,
  host: `kafka-${id}`,
  port: 9092,
  rack: null,
  state: id === 2 ? ('up' as const) : ('down' as const),
  error: null,
}))

function alarmsOf(...cases: readonly Case[]) {
  const contexts = cases.flatMap(({ context }) => [...context.topicConfigs])
  const context = { ...cases[0]!.context, topicConfigs: new Map(contexts) }
  const evidences = cases.map(({ evidence }) => evidence)
  const snapshot = {
    brokers: BROKERS,
    partitions: evidences.map(({ state }) => state),
    problems: [],
    internalTopics: new Set<string>(),
  }
  return alarmsFromFindings(snapshot, touchesAlone(touchFindings(evidences, context)), context)
}

describe('unclean elections while the last leader is down', () => {
  it('are one alarm: what Kafka does when, who loses, and the line that switches them off', () => {
    const [alarm, ...others] = alarmsOf(offline(true, [log(2, 13)]))
    expect(others).toEqual([])
    expect(alarm).toMatchObject({ code: 'uncleanElection', broker: null, partitions: [{ topic: 't', partition: 0 }] })
    expect(alarm!.text).toBe(
      "unclean.leader.election.enable is on for 1 topic with 1 partition without a leader. Kafka elects broker 2 there when any broker starts, or when the controller's timer runs (unclean.leader.election.interval.ms, 5 minutes by default). Records that only broker 1 holds are lost then. NOW switch it off for topic t. Start no broker before that. Waiting loses the same records.",
    )
    expect(alarm!.commands).toEqual([
      'kafka-configs.sh --bootstrap-server kafka-2:9092 --alter --entity-type topics --entity-name t --add-config unclean.leader.election.enable=false',
    ])
    expect(brokersToStopForAlarms([alarm!]).size).toBe(0)
  })

  it('have a line for each of a few topics, and one line for many', () => {
    const many = (count: number) =>
      alarmsOf(...Array.from({ length: count }, (_, index) => offline(true, [log(2, 13)], LED_BY_1, `t${index}`)))[0]!
    expect(many(3).commands).toHaveLength(3)
    expect(many(4).commands).toEqual([
      'for topic in t0 t1 t2 t3; do kafka-configs.sh --bootstrap-server kafka-2:9092 --alter --entity-type topics --entity-name "$topic" --add-config unclean.leader.election.enable=false; done',
    ])
    expect(many(7).text).toContain('topics t0, t1, t2, t3, t4 and 2 more.')
  })

  it.each<[string, Case]>([
    ['they are off', offline(false, [log(2, 13)])],
    ['no replica is up that could be elected', offline(true, [])],
    ['a role decides', offline(true, [log(1, 15), log(2, 13)])],
    [
      'every replica was read, and Kafka takes the best',
      offline(true, [log(3, 15), log(1, 15), log(2, 13)], { isr: [], elr: [], lastKnownElr: [] }),
    ],
  ])('are no alarm where %s', (_, one) => {
    expect(alarmsOf(one)).toEqual([])
  })

  it('are an alarm, and none about a broker to stop, where Kafka would elect one with less or without a known log', () => {
    const none = { isr: [], elr: [], lastKnownElr: [] }
    for (const one of [
      offline(true, [log(3, 5), log(1, 15), log(2, 13)], none),
      offline(true, [log(3, 0), log(1, 15), log(2, 13)], none),
      offline(true, [log(2, 13)], none),
      offline(true, [log(2, 13)], { isr: [1], elr: null, lastKnownElr: null }),
    ]) {
      expect(alarmsOf(one).map(({ code }) => code)).toEqual(['uncleanElection'])
    }
  })

  it('are an alarm where another has a broker stopped that alone has everything, and before any start then', async () => {
    const log = (logDir: string) => ({ logDir, logStartOffset: 0, logEndOffset: 5, epochs: [[0, 0]] })
    const partition = (logDir: string, more: object = {}) => ({
      partition: 0,
      assignment: [1, 2, 3],
      leader: 1,
      leaderEpoch: 0,
      isr: [1, 2, 3],
      logs: { 1: log(logDir), 2: log(logDir), 3: log(logDir) },
      ...more,
    })
    const night = new PlayedNight({
      elr: true,
      brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d1', '/d2'] })),
      topics: [
        { name: 'emptied', partitions: [partition('/d1')] },
        { name: 'whole', config: { 'unclean.leader.election.enable': 'true' }, partitions: [partition('/d2')] },
      ],
    })
    for (const broker of [2, 3]) await night.apply({ brokerDown: { broker, kill: true } })
    await night.apply({ appendRecords: { topic: 'whole', partition: 0, records: 10 } })
    await night.apply({ replaceLogDir: { broker: 1, path: '/d1', electedAtOnce: true } })
    const { alarms } = await night.situation(night.snapshot())
    expect(alarms.map(({ code, partitions }) => `${code} ${partitions[0]?.topic}`)).toEqual([
      'uncleanElection whole',
      'emptyLogLeads emptied',
    ])
    expect(alarms[0]!.text).toMatch(/once broker 1 is stopped.* NOW switch it off for topic whole\. Stop and start no/)
    await night.apply({ brokerDown: 1 })
    const stopped = await night.situation(night.snapshot())
    expect(stopped.uncleanTopics).toEqual(['whole'])
    night.configure('whole', 'unclean.leader.election.enable', 'false')
    expect((await night.situation(night.snapshot())).uncleanTopics).toEqual([])
  })

  it('are unknown where the configuration was not read: of a replica that is up, or that starts', () => {
    const { evidence, context } = offline(null, [log(2, 13)])
    expect(mayElectUncleanlyByUnknownSetting(evidence.state, context)).toBe(true)
    expect(mayElectUncleanlyByUnknownSetting(evidence.state, { ...context, topicConfigs: new Map() })).toBe(true)
    for (const known of [offline(false, [log(2, 13)]), offline(true, [log(2, 13)])]) {
      expect(mayElectUncleanlyByUnknownSetting(known.evidence.state, known.context)).toBe(false)
    }
    const noneAlive = offline(null, [])
    expect(mayElectUncleanlyByUnknownSetting(noneAlive.evidence.state, noneAlive.context)).toBe(true)
    expect(mayElectUncleanlyByUnknownSetting({ ...evidence.state, leader: 2 }, context)).toBe(false)
  })

  it('are unknown where brokers tell their own value, and the controllers are others', () => {
    const { evidence, context } = offline(false, [log(2, 13)])
    const config = context.topicConfigs.get(evidence.state.topic)!
    const ofBroker = {
      ...context,
      topicConfigs: new Map([[evidence.state.topic, { ...config, uncleanLeaderElectionOfBroker: true as const }]]),
    }
    const brokers = [1, 2, 3].map((id) => ({
      id,
      host: null,
      port: null,
      rack: null,
      state: 'up' as const,
      error: null,
    }))
    const quorum = (leader: number) => ({ leader, highWatermark: 0, voters: [], observers: new Map() })
    expect(mayElectUncleanlyByControllerSetting(evidence.state, ofBroker, { quorum: quorum(100), brokers })).toBe(true)
    // Set for the topic or the cluster; a broker that is the controller; ZooKeeper mode.
    expect(mayElectUncleanlyByControllerSetting(evidence.state, context, { quorum: quorum(100), brokers })).toBe(false)
    expect(mayElectUncleanlyByControllerSetting(evidence.state, ofBroker, { quorum: quorum(2), brokers })).toBe(false)
    expect(mayElectUncleanlyByControllerSetting(evidence.state, ofBroker, { quorum: null, brokers })).toBe(false)
    expect(
      mayElectUncleanlyByControllerSetting({ ...evidence.state, leader: 2 }, ofBroker, {
        quorum: quorum(100),
        brokers,
      }),
    ).toBe(false)
  })
})
