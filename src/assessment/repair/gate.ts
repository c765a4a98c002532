import { disksIn } from '../../incident/disks.js'
import type { Incident } from '../../incident/record.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'
import { checkStart } from '../steps/advise.js'
import type { Blocker } from '../steps/check-start.js'
import { blockersText, partitionsText } from '../steps/text.js'
import { type AffectedPartition, affectedPartitions, type Role, rolesUnknown } from './affected-partitions.js'
import type { HeldPartitions } from './held-partitions.js'

/** An offline partition of an emptied directory. named: the broker is in ISR or ELR, or led it last. */
export interface GateHold extends TopicPartition {
  readonly reason: 'named' | 'rolesUnknown'
  readonly namedIn: readonly Role[]
  readonly otherCopies: AffectedPartition['otherCopies']
}

/** The answer of `checkStart` for one state of the broker's directories, without what was written off. */
export interface Gate {
  readonly open: boolean
  readonly blockers: readonly Blocker[]
  /** What an election or a write-off takes off the gate; by topic, then partition. */
  readonly holds: readonly GateHold[]
  /** Would keep it shut, and were written off by name. */
  readonly writtenOff: readonly GateHold[]
  /** Which partitions were in the directory is unknown, so all of the broker's count. */
  readonly heldUnknown: boolean
  /** Why this is no case for the repair of a data directory; null: it is one. */
  readonly noGoAhead: string | null
}

/** A directory as the broker would start with it. */
export interface GateDirectory {
  readonly path: string
  readonly held: HeldPartitions
  /** seenEmpty: the broker has run with it emptied, which the incident record knows log by log. */
  readonly disks: 'intact' | 'emptied' | 'seenEmpty'
}

export interface GateInput {
  /** Its record `withContents` of the broker's directories. */
  readonly guide: Pick<Assessment, 'view' | 'incident'>
  readonly broker: number
  /** partitionName of those that the operator gives up. */
  readonly writtenOff: ReadonlySet<string>
  readonly noGoAhead: string | null
}

export function gateOf({ guide, broker, writtenOff, noGoAhead }: GateInput, dirs: readonly GateDirectory[]): Gate {
  const { view, incident } = guide
  const changed = hasLostAllDisks(incident, broker)
    ? []
    : dirs.flatMap(({ path, disks }) => (disks === 'seenEmpty' ? [] : [{ path, disks }]))
  const found = checkStart(view, incident, broker, changed)
  const blocked = new Set(found.flatMap(({ partition }) => (partition === null ? [] : [partitionName(partition)])))
  const all = emptiedWithRole(guide, broker, dirs).filter((hold) => blocked.has(partitionName(hold)))
  const counts = (partition: TopicPartition | null): boolean =>
    partition === null || !writtenOff.has(partitionName(partition))
  const blockers = found.filter(({ partition }) => counts(partition))
  return {
    open: blockers.length === 0 && noGoAhead === null,
    blockers,
    holds: all.filter(counts),
    writtenOff: all.filter((hold) => !counts(hold)),
    heldUnknown: dirs.some(({ held }) => held.source === 'unknown'),
    noGoAhead,
  }
}

/** A statement about one directory must not replace such a declaration: the other disks would count as intact. */
export function hasLostAllDisks(incident: Incident, broker: number): boolean {
  return disksIn(incident)(broker).pending.some(({ logDir, disks }) => logDir === null && disks !== 'intact')
}

/** The record with what was noted of the directories' contents, which tells several failed ones apart. */
export function withContents(incident: Incident, broker: number, dirs: readonly GateDirectory[]): Incident {
  const noted = dirs
    .filter(({ held }) => held.source !== 'unknown')
    .map(({ path, held }) => ({ broker, path, partitions: held.partitions.map(partitionName) }))
  const others = incident.progress.failedDirs.filter(
    (dir) => dir.broker !== broker || noted.every(({ path }) => path !== dir.path),
  )
  return { ...incident, progress: { ...incident.progress, failedDirs: [...others, ...noted] } }
}

function emptiedWithRole({ view }: GateInput['guide'], broker: number, dirs: readonly GateDirectory[]): GateHold[] {
  const emptied = dirs.filter(({ disks }) => disks !== 'intact').map(({ held }) => held)
  const names = new Set(emptied.flatMap(({ partitions }) => partitions.map(partitionName)))
  const isAny = emptied.some(({ source }) => source === 'unknown')
  const partitions = view.snapshot.partitions.filter(
    (state) => state.leader === null && state.replicas.includes(broker) && (isAny || names.has(partitionName(state))),
  )
  return affectedPartitions(broker, { partitions, before: new Map() }, [...view.logs.values()], view.planning.brokers)
    .filter(({ namedIn, state }) => namedIn.length > 0 || rolesUnknown(state))
    .map(({ state: { topic, partition }, namedIn, otherCopies }) => {
      return { topic, partition, reason: namedIn.length > 0 ? 'named' : 'rolesUnknown', namedIn, otherCopies }
    })
}

/** The gate in words, one clause each. */
export function gateLines({ open, blockers, writtenOff, noGoAhead }: Gate, broker: number): string[] {
  return [
    ...(noGoAhead === null ? [] : [noGoAhead]),
    ...blockersText(blockers),
    ...(writtenOff.length === 0 ? [] : [`written off by name: ${writtenOff.map(partitionName).join(' ')}`]),
    ...writeOffCosts(writtenOff),
    ...(open ? [`nothing${writtenOff.length > 0 ? ' else' : ''} forbids the start of broker ${broker}`] : []),
  ]
}

/** What writing these off gives up, one line for those without another copy and one for the rest. */
export function writeOffCosts(holds: readonly GateHold[]): string[] {
  const cost = (some: readonly GateHold[], why: string): string[] =>
    some.length === 0 ? [] : [`ALL records of ${partitionsText(some)} are given up: ${why}`]
  const onlyCopies = holds.filter(({ otherCopies }) => otherCopies === 'no')
  const others = holds.filter(({ otherCopies }) => otherCopies !== 'no')
  return [
    ...cost(onlyCopies, 'the only copy is on the failed disk'),
    ...cost(others, 'if the empty log becomes leader, every other copy is deleted'),
  ]
}
