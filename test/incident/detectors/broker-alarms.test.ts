import { describe, expect, it } from 'vitest'
import { alarmsFromFindings } from '../../../src/incident/detectors/alarms.js'
import {
  emptyOrShortLogMayLeadAlarms,
  emptyOrShortLogMayLeadAlarmText,
  possibleLeadersWithUnreadLogs,
  stoppingCostText,
} from '../../../src/incident/detectors/broker-alarms.js'
import type { EmptiedLeader } from '../../../src/incident/detectors/led-by-emptied.js'
import { costOfStopping } from '../../../src/incident/detectors/stopping-cost.js'
import type { PartitionEvidence, ReplicaRead } from '../../../src/kafka/cluster/replica-log.js'
import { notRead, scenarioCase, scenarioNames } from '../../recovery/scenario-evidence.js'
import { touchesAlone, touchFindings } from './detected.js'

const EMPTIED_LEADER = 'last-known-leader-alive-but-emptied'
const WOKEN = 'dead-elr-member-holds-the-designation'
const { evidences, context } = scenarioCase(EMPTIED_LEADER)

/** As if only that one had answered. */
const notReadBut = (broker: number, log: ReplicaRead) => (log.broker === broker ? log : notRead(log.broker, 'down'))

describe('alarms of a broker', () => {
  it('stand together: the partitions that it would wipe, and no other', () => {
    expect(emptyOrShortLogMayLeadAlarms(touchFindings(evidences, context))).toEqual([
      {
        broker: 1,
        // ledger-2 is led last by it as well, but there it has the best log.
        partitions: [
          { topic: 'ledger', partition: 0 },
          { topic: 'ledger', partition: 1 },
        ],
        empty: true,
        ledLast: true,
        wipes: [2, 3],
        wokenBy: [],
      },
    ])
  })

  it('name the brokers in the order of their ids, whichever partition has them', () => {
    const without = (broker: number, { state, replicas, readAt }: PartitionEvidence): PartitionEvidence => ({
      state: { ...state, replicas: state.replicas.filter((id) => id !== broker) },
      replicas: replicas.filter((replica) => replica.broker !== broker),
      readAt,
    })
    const [first, second] = evidences
    expect(
      emptyOrShortLogMayLeadAlarms(touchFindings([without(2, first!), without(3, second!)], context)),
    ).toMatchObject([{ wipes: [2, 3] }])
  })

  it('are about a start where only that makes it leader: a killed ELR member leaves the ELR as it registers', () => {
    const woken = scenarioCase(WOKEN)
    const [alarm] = emptyOrShortLogMayLeadAlarms(touchFindings(woken.evidences, woken.context))
    expect(alarm).toMatchObject({ broker: 1, empty: false, wokenBy: [2], wipes: [2, 3] })
    expect(emptyOrShortLogMayLeadAlarmText(alarm!, { host: null, cost: null })).toBe(
      `Broker 1 is up with a SHORTER log of ${alarm?.partitions.map(({ topic, partition }) => `${topic}-${partition}`)}, which it led last. When broker 2 starts, broker 1 may become leader, and then brokers 2 and 3 delete what that log lacks.`,
    )
    // A stop that was announced leaves it in the ELR: then its start is all right. No one can tell which it was.
    const [evidence] = woken.evidences
    const without = { ...evidence!, state: { ...evidence!.state, elr: [], lastKnownElr: [2] } }
    expect(emptyOrShortLogMayLeadAlarms(touchFindings([without], woken.context))).toEqual([])
  })

  it('are in no other case', () => {
    for (const name of scenarioNames().filter((other) => other !== EMPTIED_LEADER && other !== WOKEN)) {
      const other = scenarioCase(name)
      expect(emptyOrShortLogMayLeadAlarms(touchFindings(other.evidences, other.context)), name).toEqual([])
    }
  })

  it('read as one line: what is up, what may happen, what a stop costs', () => {
    const [alarm] = emptyOrShortLogMayLeadAlarms(touchFindings(evidences, context))
    const cost = { offline: 9, underMinIsr: 31, minIsrUnknown: false }
    expect(emptyOrShortLogMayLeadAlarmText(alarm!, { host: 'kafka-1.eu', cost })).toBe(
      'Broker 1 (kafka-1.eu) is up with an EMPTY log of 2 partitions, which it led last. It may become leader at any moment, and then brokers 2 and 3 delete their records. Stopping it takes 9 more partitions offline and 31 below min ISR until it returns.',
    )
    expect(emptyOrShortLogMayLeadAlarmText(alarm!, { host: null, cost: null })).toBe(
      'Broker 1 is up with an EMPTY log of 2 partitions, which it led last. It may become leader at any moment, and then brokers 2 and 3 delete their records.',
    )
  })

  it('name each replica that an empty log would wipe, whether or not it was read', () => {
    const unread = evidences.map(
      (evidence, index): PartitionEvidence => ({
        ...evidence,
        replicas: evidence.replicas.map((log) => (log.broker === 3 || index > 0 ? notReadBut(1, log) : log)),
      }),
    )
    expect(emptyOrShortLogMayLeadAlarms(touchFindings(unread, context))).toMatchObject([{ broker: 1, wipes: [2, 3] }])
  })

  it('are unknown, not absent, where the broker that would lead was not read', () => {
    const unread = evidences.map(
      (evidence): PartitionEvidence => ({
        ...evidence,
        replicas: evidence.replicas.map((replica) => (replica.broker === 1 ? notRead(1, 'late') : replica)),
      }),
    )
    expect(emptyOrShortLogMayLeadAlarms(touchFindings(unread, context))).toEqual([])
    expect([...possibleLeadersWithUnreadLogs(touchFindings(unread, context)).keys()]).toEqual([1])
    expect(possibleLeadersWithUnreadLogs(touchFindings(unread, context)).get(1)).toHaveLength(3)
    expect(possibleLeadersWithUnreadLogs(touchFindings(evidences, context)).size).toBe(0)
  })
})

describe('the cost of stopping a broker', () => {
  it('is said once, also where two alarms have it stopped', () => {
    const leads = { broker: 1, partitions: [{ topic: 'led', partition: 0 }], directories: [], whole: [2], cut: [] }
    const snapshot = { brokers: [], partitions: [], problems: [], internalTopics: new Set<string>() }
    const touches = touchesAlone(touchFindings(evidences, context))
    const costs = (emptied: readonly EmptiedLeader[]) =>
      alarmsFromFindings(snapshot, { ...touches, led: { emptied, unsure: [] } }, context).map(({ text }) =>
        text.includes('Stopping it takes'),
      )
    expect(costs([])).toEqual([true])
    expect(costs([{ ...leads, writtenSince: 0 }])).toEqual([true, false])
  })

  const led = { ...evidences[0]!.state, leader: 2 }
  const config = { minInsyncReplicas: 2, uncleanLeaderElection: false, cleanupPolicy: 'delete', remoteStorage: false }
  const configs = new Map([['ledger', config]])

  it('counts what only it keeps alive, and what comes below its minimum', () => {
    const partitions = [
      { ...led, isr: [1] },
      { ...led, isr: [1, 2] },
      { ...led, isr: [1, 2, 3] },
      { ...led, isr: [2, 3] },
      evidences[1]!.state,
    ]
    expect(costOfStopping(new Set([1]), partitions, configs)).toEqual({
      offline: 1,
      underMinIsr: 1,
      minIsrUnknown: false,
    })
  })

  it.each([
    [0, 0, false, 'Stopping it takes no other partition offline or below min ISR.'],
    [0, 0, true, 'Stopping it takes no more partitions offline. How many fall below min ISR is unknown.'],
    [
      1,
      0,
      true,
      'Stopping it takes 1 more partition offline until it returns. How many fall below min ISR is unknown.',
    ],
    [0, 2, false, 'Stopping it takes no more partitions offline and 2 below min ISR until it returns.'],
    [3, 2, true, 'Stopping it takes 3 more partitions offline and 2 or more below min ISR until it returns.'],
  ])(
    '%i offline, %i below min ISR, some unknown %s: reads as a sentence',
    (offline, underMinIsr, minIsrUnknown, text) => {
      expect(stoppingCostText({ offline, underMinIsr, minIsrUnknown })).toBe(text)
    },
  )

  it('says when a minimum is not known', () => {
    const partitions = [{ ...led, isr: [1, 2] }]
    expect(costOfStopping(new Set([1]), partitions, new Map())).toEqual({
      offline: 0,
      underMinIsr: 0,
      minIsrUnknown: true,
    })
  })
})
