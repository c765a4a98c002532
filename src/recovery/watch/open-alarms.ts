import type { Alarm } from '../../incident/detectors/alarm.js'
import { logReadFromBroker } from '../../incident/detectors/held-logs.js'
import { unavailableReplicasOf } from '../../incident/detectors/led-to-read.js'
import type { Reading } from '../../incident/state/reading.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  byTopicPartition,
  hasRole,
  isCountedOn,
  type PartitionState,
  partitionName,
  sameTopic,
} from '../../kafka/cluster/snapshot.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { Notice } from './notices.js'

interface OpenAlarm {
  readonly alarm: Alarm
  /** The offline partitions that the alarm's broker must not lead, with the logs that showed the danger. */
  readonly endangered: PartitionEvidence[]
}

/**
 * Follows each alarm until evidence shows that it is resolved or has come true. A reading without the alarm is no such
 * evidence: it may lack a log, or have logs that were truncated before the metadata named the new leader.
 */
export class OpenAlarms {
  /** The open alarms, keyed by code and broker. */
  #open: ReadonlyMap<string, OpenAlarm> = new Map()

  /** @returns the alarms that came true, were raised or ended since the last call */
  async update({ alarms, logs, snapshot, planning: { brokers } }: Reading): Promise<Notice[]> {
    const before = this.#open
    const open = new Map<string, OpenAlarm>()
    for (const alarm of alarms) {
      const endangered: PartitionEvidence[] = []
      // The cost of an unread log becoming leader is unknown, so that alarm cannot come true.
      const named = alarm.broker === null || alarm.code === 'unreadLogMayLead' ? [] : alarm.partitions
      await eachInSlices(named, sharedSlices, 256, (partition) => {
        const evidence = logs.get(partitionName(partition))
        if (evidence?.state.leader === null) endangered.push(evidence)
      })
      open.set(`${alarm.code} ${alarm.broker}`, { alarm, endangered })
    }
    this.#open = open

    const at = snapshot.readAt
    const cameTrue: Notice[] = []
    for (const [key, { alarm, endangered }] of before) {
      const { broker, text } = alarm
      if (broker === null) continue
      const active = alarms.filter((other) => other.broker === broker && other.code !== 'unreadLogMayLead')
      const entry = open.get(key) ?? { alarm, endangered: [] }
      const lost: PartitionState[] = []
      await eachInSlices(endangered, sharedSlices, 256, (evidence) => {
        const state = findPartition(snapshot.partitions, evidence.state)
        if (state === undefined || !sameTopic(evidence.state, state.topicId)) return
        if (state.leader === broker) lost.push(state)
        // Stop following a broker that is down, as it may return with another disk. The remembered empty logs cover it.
        if (!isCountedOn(brokers.get(broker)) || active.some((other) => findPartition(other.partitions, state))) return
        if (isUnresolved(broker, evidence, state, logs.get(partitionName(state)))) entry.endangered.push(evidence)
      })
      if (entry.endangered.length > 0) open.set(key, entry)
      if (lost.length === 0) continue
      const whole = [...new Set(lost.flatMap((state) => unavailableReplicasOf(state, brokers)))].sort((a, b) => a - b)
      const names = lost.map(({ topic, partition }) => ({ topic, partition })).sort(byTopicPartition)
      cameTrue.push({ at, kind: 'alarmCameTrue', broker, partitions: names, whole, text })
    }
    return [
      ...cameTrue,
      ...onlyIn(before, open).map((alarm): Notice => ({ at, kind: 'alarmEnded', ...alarm })),
      ...onlyIn(open, before).map((alarm): Notice => ({ at, kind: 'alarmRaised', ...alarm })),
    ]
  }
}

/** Whether the broker may still become leader, and a log that showed the danger is now unread or shorter. */
function isUnresolved(
  broker: number,
  alarming: PartitionEvidence,
  state: PartitionState,
  now: PartitionEvidence | undefined,
): boolean {
  if (state.leader !== null) return false
  if (state.isr.length === 0 && state.lastKnownElr === null) return true
  if (!hasRole(broker, state)) return false
  return alarming.replicas.some((earlier) => {
    const log = logReadFromBroker(earlier.broker, now)
    return earlier.kind === 'read' && (log === null || log.logEndOffset < earlier.logEndOffset)
  })
}

function onlyIn(
  alarms: ReadonlyMap<string, OpenAlarm>,
  others: ReadonlyMap<string, OpenAlarm>,
): Pick<Alarm, 'code' | 'broker' | 'text'>[] {
  return [...alarms].flatMap(([key, { alarm }]) =>
    others.has(key) ? [] : [{ code: alarm.code, broker: alarm.broker, text: alarm.text }],
  )
}
