import type { Gate, GateHold } from '../../assessment/repair/gate.js'
import type { TakenMethod } from '../../assessment/repair/method.js'
import { type ReturnProgress, writtenOffIn } from '../../assessment/repair/progress.js'
import type { RepairReading } from '../../assessment/repair/reading.js'
import { gateFor, type RepairStep } from '../../assessment/repair/repair-step.js'
import { knownLeader, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { CommandResult } from '../../recovery/drive/run-command.js'
import type { RunRecord } from '../../recovery/repair/run-records.js'

/** One directory's repair as a document. Offsets are numbers; what is not known is null with a reason beside it. */
export function repairToJson(
  reading: RepairReading,
  { method, reason }: TakenMethod,
  steps: readonly RepairStep[],
  runs: readonly RunRecord[],
) {
  const { broker, path, snapshot, brokerState, directory, phase, held, affected, impact, gate, wiped, progress } =
    reading
  const start = gateFor(reading, method)
  return {
    broker,
    logDir: path,
    brokerState,
    phase,
    standing: directory.standing,
    error: directory.dir?.error ?? null,
    seenGoodAt: directory.seenGoodAt?.toISOString() ?? null,
    held: { source: held.source, at: held.at?.toISOString() ?? null, exact: held.exact, gone: held.gone },
    partitions: affected.map(({ state, kind, leader, namedIn, otherCopies, bestOther, unread, before }) => ({
      topic: state.topic,
      partition: state.partition,
      kind,
      leader: knownLeader(leader),
      leaderEpoch: state.leaderEpoch,
      isr: state.isr,
      elr: state.elr,
      lastKnownElr: state.lastKnownElr,
      namedIn,
      otherCopies,
      bestOther,
      unread,
      seenEndOffset: before?.logEndOffset ?? null,
    })),
    madeAnew: reading.directories.flatMap((dir) => dir.madeAnew.map((one) => ({ ...one, logDir: dir.path }))),
    ledFromFailed: reading.directories.flatMap(({ ledFromFailed }) => ledFromFailed),
    impact: {
      ...impact,
      emptiedLeads: impact.emptiedLeads.map(({ topic, partition, outcome }) => ({
        topic,
        partition,
        wiped: outcome.wiped,
        lost: outcome.lost,
      })),
    },
    gate: {
      open: gate.open,
      heldUnknown: gate.heldUnknown,
      holds: gate.holds.map(hold),
      writtenOff: gate.writtenOff.map(hold),
      noGoAhead: gate.noGoAhead,
      blockers: blockersToJson(gate),
    },
    start: { open: start.open, blockers: blockersToJson(start) },
    alarms: reading.guide.view.alarms.map(({ code, text, broker: about, partitions }) => ({
      code,
      text,
      broker: about,
      partitions,
    })),
    otherFailed: reading.otherFailed,
    wiped,
    progress: progressToJson(progress),
    method,
    methodReason: reason,
    // The first release's names of the two keys above.
    way: method,
    wayReason: reason,
    seenEmptiedAt: reading.seenEmptiedAt?.toISOString() ?? null,
    steps: steps.map(({ id, title, status, why, how, check, seen, seenAt, command, partitions }) => ({
      id,
      title,
      status,
      why,
      how,
      check,
      seen,
      seenAt: seenAt?.toISOString() ?? null,
      command,
      partitions: partitions.map(place),
    })),
    runs: runs.map((run) => ({ ...run, startedAt: run.startedAt.toISOString() })),
    problems: reading.problems,
    readAt: snapshot.readAt.toISOString(),
  }
}

function blockersToJson({ blockers }: Gate): object[] {
  return blockers.map(({ code, holder, partition }) => ({ code, holder, partition: partition && place(partition) }))
}

function hold({ topic, partition, reason, namedIn, otherCopies }: GateHold) {
  return { topic, partition, reason, namedIn, otherCopies }
}

function place({ topic, partition }: TopicPartition) {
  return { topic, partition }
}

/** `writtenOff`: without a leader, and not among those that `done` waits for. */
export function progressToJson(progress: ReturnProgress) {
  const { at, broker, directory, replicas, inSync, done } = progress
  const writtenOff = writtenOffIn(progress).length
  return { at: at.toISOString(), broker, directory, inSync, of: replicas.length, writtenOff, done, replicas }
}

export function resultToJson({ argv, startedAt, durationMs, end, output, droppedBytes }: CommandResult) {
  return { argv, startedAt: startedAt.toISOString(), durationMs, end, output, droppedBytes }
}
