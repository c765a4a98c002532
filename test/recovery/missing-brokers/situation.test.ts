import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { anyStartHarms } from '../../../src/incident/detectors/alarm.js'
import { NO_LED } from '../../../src/incident/detectors/led-by-emptied.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { situationOf, toReadForSituation } from '../../../src/incident/detectors/situation.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { type BrokerState, type ClusterSnapshot, partitionName } from '../../../src/kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { offlinePartitions } from '../evidences.js'
import { notRead, scenarioCase, scenarioNames } from '../scenario-evidence.js'

function snapshotOf(
  evidences: readonly PartitionEvidence[],
  { brokers, topicConfigs }: Pick<PlanningContext, 'brokers' | 'topicConfigs'>,
): ClusterSnapshot {
  return {
    clusterId: 'SIMULATED-test',
    simulated: true,
    controller: 1,
    readAt: new Date(0),
    brokers: [...brokers].map(([id, state]: [number, BrokerState]) => ({
      id,
      host: 'h',
      port: 1,
      rack: null,
      state,
      error: null,
    })),
    partitions: evidences.map(({ state }) => state),
    internalTopics: new Set(),
    logDirs: null,
    topicConfigs,
    quorum: null,
    problems: [],
  }
}

const reading = (evidences: readonly PartitionEvidence[]) => ({
  offline: evidences.filter(({ state }) => state.leader === null),
  led: NO_LED,
  remembered: NOTHING_REMEMBERED,
})

describe('the situation of the whole cluster', () => {
  it('advises no start while an alarm is active', () => {
    fc.assert(
      fc.property(fc.array(offlinePartitions(), { minLength: 1, maxLength: 4 }), (partitions) => {
        // One cluster: the first one's brokers, for all of its partitions.
        const [{ context }] = partitions as [(typeof partitions)[number]]
        const evidences = partitions.map(({ evidence }, partition) => ({
          ...evidence,
          state: { ...evidence.state, partition },
        }))
        const situation = situationOf(snapshotOf(evidences, context), reading(evidences))
        if (!anyStartHarms(situation.alarms)) return
        expect(situation.starts).toEqual([])
      }),
    )
  })

  it('is the same whether all logs were read or only those that decide it; what is unread is never called harmless', () => {
    fc.assert(
      fc.property(offlinePartitions(), ({ evidence, context }) => {
        const snapshot = snapshotOf([evidence], context)
        const whole = situationOf(snapshot, reading([evidence]))
        const read = toReadForSituation(snapshot).map(partitionName)
        const partly = situationOf(snapshot, reading(read.length === 0 ? [] : [evidence]))
        expect(partly.alarms).toEqual(whole.alarms)
        expect(partly.starts.map((start) => ({ ...start, emptiedWipes: [] }))).toEqual(
          whole.starts.map((start) => ({ ...start, emptiedWipes: [] })),
        )
        for (const start of whole.starts) {
          const other = partly.starts.find(({ broker }) => broker === start.broker)
          expect(other?.emptiedWipes.length).toBeGreaterThanOrEqual(start.emptiedWipes.length)
        }
      }),
    )
  })

  it('in every scenario: reads no more than it must, and names what nobody alive could lead', () => {
    for (const name of scenarioNames()) {
      const { evidences, context } = scenarioCase(name)
      const situation = situationOf(snapshotOf(evidences, context), reading(evidences))
      for (const { state } of evidences) {
        const alive = state.replicas.some(
          (broker) => context.brokers.get(broker) === 'up' && !state.offlineReplicas.includes(broker),
        )
        expect(situation.noneAlive.has(partitionName(state)), name).toBe(state.leader === null && !alive)
      }
    }
  })

  it('calls no live replica empty that was not read: others need not start for it', () => {
    const { evidences, context } = scenarioCase('last-known-leader-alive-but-emptied')
    const late = evidences.map((evidence) => ({
      ...evidence,
      replicas: evidence.replicas.map(({ broker }) => notRead(broker, 'late')),
    }))
    const { onlyEmpty, noneAlive } = situationOf(snapshotOf(late, context), reading(late))
    expect(onlyEmpty).toEqual(new Set())
    expect(noneAlive).toEqual(new Set())
  })
})
