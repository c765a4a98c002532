import type { RepairFacts } from '../assessment/repair/facts.js'
import { type Gate, gateLines } from '../assessment/repair/gate.js'
import { isInSync, type ReplicaProgress, type ReturnProgress, shareCaughtUp } from '../assessment/repair/progress.js'
import { returnedText } from '../assessment/repair/run-refusal.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted, durationText } from '../lib/text/wording.js'
import { type Document, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import { span, type Token } from './layout/line.js'
import { gauge } from './log-dirs.js'
import { PHASE_WORDS } from './repair.js'

/** Whether the broker may start with the directory emptied, one sentence for each reason. */
export function gateText({ gate, broker }: Pick<RepairFacts, 'gate' | 'broker'>): string[] {
  return gateLines(gate, broker).map(
    (text) => `${gate.open ? 'Safe' : 'NOT safe'} to start broker ${broker} with an empty disk: ${text}`,
  )
}

const REPAIR_COLUMNS: readonly Column<RepairFacts>[] = [
  { title: 'DIRECTORY', cut: 'middle', cell: ({ path }) => path },
  { title: 'STATE', cell: ({ phase }) => PHASE_WORDS[phase] },
  { title: 'REPLICAS', align: 'right', drop: 1, cell: ({ held }) => count(held.partitions.length) },
  {
    title: 'LEADERLESS',
    align: 'right',
    cell: ({ held }) => count(held.partitions.filter(({ leader }) => leader === null).length),
  },
  {
    title: 'START WHEN EMPTY',
    cell: ({ gate: { open, holds } }) =>
      open ? 'not blocked' : `BLOCKED${holds.length === 0 ? '' : ` by ${counted(holds.length, 'partition')}`}`,
  },
]

/** The directories of a broker that need a repair, and what blocks its start. */
export function repairsReport(broker: number, repairs: readonly RepairFacts[]): Document {
  const unsafe = (how: string, gate: Gate): string | null =>
    gate.open ? null : `Not safe to start broker ${broker} with ${how}: ${gateLines(gate, broker).join('; ')}.`
  return [
    ...table(REPAIR_COLUMNS, repairs),
    ...sentences([
      ...repairs.slice(0, 1).map(({ starts }) => unsafe('its old disks', starts.intact)),
      ...repairs.map(({ path, gate }) => unsafe(`an empty ${path}`, gate)),
    ]),
  ]
}

const STATES: Readonly<Record<Exclude<ReplicaProgress['state'], 'catchingUp'>, readonly [Token, string]>> = {
  inSync: ['ok', 'in sync'],
  leads: ['ok', 'in sync'],
  away: ['unknown', 'broker is down'],
  offline: ['warning', 'offline'],
  noLeader: ['warning', 'no leader'],
  givenUp: ['warning', 'WRITTEN OFF'],
  unread: ['unknown', 'not read'],
}

const known = (offset: number | null): string => (offset === null ? '?' : count(offset))

/** A cell that only a replica which is catching up has. */
function moving(of: 'offsetsPerSecond' | 'remainingMs', text: (value: number) => string) {
  return (one: ReplicaProgress): string => (one.state === 'catchingUp' && one[of] !== null ? text(one[of]) : '')
}

export const RETURN_COLUMNS: readonly Column<ReplicaProgress>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  {
    title: 'CAUGHT UP',
    min: 14,
    want: 25,
    cell: (one, room) =>
      one.state === 'catchingUp' ? gauge(shareCaughtUp(one) ?? 0, room, 'ok') : span(...STATES[one.state]),
  },
  { title: 'LOG END', align: 'right', drop: 3, cell: ({ logEndOffset }) => known(logEndOffset) },
  { title: 'LEADER END', align: 'right', drop: 2, cell: ({ leaderEndOffset }) => known(leaderEndOffset) },
  { title: 'OFFSETS/S', align: 'right', drop: 4, cell: moving('offsetsPerSecond', (rate) => count(Math.round(rate))) },
  { title: 'LEFT', align: 'right', drop: 1, cell: moving('remainingMs', durationText) },
  { title: 'ISR', cell: (one) => (isInSync(one) ? 'yes' : 'no') },
]

/** "1 of 3 replicas in sync: the broker is up, the directory is online." */
export function returnText(progress: ReturnProgress): string {
  const { broker, directory, replicas, inSync, done } = progress
  const dir = directory === 'missing' ? 'no longer in log.dirs' : (directory ?? 'not reported')
  const state = done ? returnedText(progress) : `the broker is ${broker}, the directory is ${dir}`
  return `${count(inSync)} of ${counted(replicas.length, 'replica')} in sync: ${state}.`
}

/** How far the directory has returned, with the replicas that are not in sync. */
export function returnReport(progress: ReturnProgress): Document {
  const waiting = progress.replicas.filter((one) => !isInSync(one))
  return [...sentences([returnText(progress)]), ...table(RETURN_COLUMNS, waiting)]
}
