import type { RepairFacts } from '../../assessment/repair/facts.js'
import type { Gate } from '../../assessment/repair/gate.js'
import { type ReturnProgress, writtenOffIn } from '../../assessment/repair/progress.js'
import type { Repair } from '../../assessment/repair/repair.js'
import { gateFor } from '../../assessment/repair/run-refusal.js'
import type { CommandResult } from '../../hosts/run-command.js'
import { knownLeader, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { repairChecklist } from './repair-checklist.js'

/** One directory's repair as a document. Offsets are numbers; what is not known is null with a reason beside it. */
export function repairToJson(repair: Repair) {
  const { broker, path, brokerState, directory, phase, held, affected, impact, gate, wiped, progress } = repair
  const { method, reason, runs } = repair
  const { reading } = repair.assessment
  const start = gateFor(repair, method)
  return {
    broker,
    logDir: path,
    brokerState,
    phase,
    standing: directory.standing,
    error: directory.dir?.error ?? null,
    seenGoodAt: directory.seenGoodAt?.toISOString() ?? null,
    held: { source: held.source, at: held.at?.toISOString() ?? null, exact: held.exact, gone: held.gone },
    partitions: affected.map(({ state, kind, namedIn, otherCopies, bestOther, unread, before }) => ({
      topic: state.topic,
      partition: state.partition,
      kind,
      leader: knownLeader(state.leader),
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
    madeAnew: repair.directories.flatMap((dir) => dir.madeAnew.map((one) => ({ ...one, logDir: dir.path }))),
    ledFromFailed: repair.directories.flatMap(({ ledFromFailed }) => ledFromFailed),
    impact,
    gate: {
      open: gate.open,
      heldUnknown: gate.heldUnknown,
      holds: gate.holds,
      writtenOff: gate.writtenOff,
      noGoAhead: gate.noGoAhead,
      blockers: blockersToJson(gate),
    },
    start: { open: start.open, blockers: blockersToJson(start) },
    alarms: reading.alarms.map(({ code, text, broker: about, partitions }) => ({
      code,
      text,
      broker: about,
      partitions,
    })),
    otherFailed: repair.otherFailed,
    wiped,
    progress: progressToJson(progress),
    method,
    methodReason: reason,
    // The first release's names of the two keys above.
    way: method,
    wayReason: reason,
    seenEmptiedAt: repair.seenEmptiedAt?.toISOString() ?? null,
    steps: repairChecklist(repair).map(({ id, title, status, why, how, check, seen, seenAt, command, partitions }) => ({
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
    problems: reading.directories?.problems ?? [],
    readAt: reading.snapshot.readAt.toISOString(),
  }
}

export function repairInShort({ broker, path, phase, directory, brokerState, held, gate }: RepairFacts) {
  return {
    broker,
    logDir: path,
    brokerState,
    phase,
    standing: directory.standing.kind,
    partitions: held.partitions.length,
    gate: {
      open: gate.open,
      holds: gate.holds.map(({ topic, partition, reason }) => ({ topic, partition, reason })),
      noGoAhead: gate.noGoAhead,
    },
  }
}

function blockersToJson({ blockers }: Gate): object[] {
  return blockers.map(({ code, holder, partition }) => ({ code, holder, partition: partition && place(partition) }))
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
