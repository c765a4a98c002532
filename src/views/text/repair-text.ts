import { REPAIR_METHODS, type RepairStep, repairWords, type StepAction } from '../../assessment/repair/checklist.js'
import type { RepairFacts, RepairPhase } from '../../assessment/repair/facts.js'
import { type Gate, gateLines } from '../../assessment/repair/gate.js'
import {
  isInSync,
  type ReplicaProgress,
  type ReturnProgress,
  shareCaughtUp,
  writtenOffIn,
} from '../../assessment/repair/progress.js'
import type { Repair } from '../../assessment/repair/repair.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { RepairCommands } from '../../kafka/config/profile-schema.js'
import { commandLines } from '../../lib/text/command-text.js'
import { utcText } from '../../lib/text/wording.js'
import { endText } from '../../recovery/drive/run-command.js'
import {
  diagnosisLines,
  hasImpact,
  impactLines,
  METHOD_TITLES,
  methodReasonText,
  REPLICA_WORDS,
  type RepairLine,
  stepWord,
} from '../repair-lines.js'
import { columns } from './columns.js'
import { runLines } from './command-line.js'
import { listsEach, namesText } from './grouping.js'
import type { TextLine } from './lines.js'
import { counted, numberText } from './words.js'

export interface RepairTextOptions {
  readonly width: number | null
  readonly all: boolean
}

/** What is known of the directory, and what its repair would do. */
export function diagnosisText(reading: RepairFacts, { all }: RepairTextOptions): TextLine[] {
  const lines = [...diagnosisLines(reading, utcText), ...(hasImpact(reading) ? impactLines(reading.impact) : [])]
  return lines.flatMap((line) => textOf(line, all))
}

/** Where no one is named in the line itself some of those it is about are reported, however many there are. */
const EXAMPLES = 10

function textOf({ text, indent, partitions, each }: RepairLine, all: boolean): string[] {
  const left = '  '.repeat(indent)
  const whole = listsEach(each.length, all)
  const shown = whole ? each : partitions.length > 0 ? [] : each.slice(0, EXAMPLES)
  const rest = each.length - shown.length
  return [
    `${left}${text}${partitions.length === 0 ? '' : `: ${namesText(partitions, all)}`}`,
    ...shown.map((one) => `${left}  ${one}`),
    ...(whole || partitions.length > 0 ? [] : [`${left}  and ${numberText(rest)} more`]),
  ]
}

/** Behind us, each for its own reason. */
const PASSED: ReadonlySet<RepairStep['status']> = new Set(['done', 'unseen', 'already'])

type Connection = Parameters<typeof runLines>[0]

/** How each step of a method is done. None is marked as the next one: the list of the recovery says that. */
export function stepsText(
  repair: Repair,
  connection: Connection,
  commands: RepairCommands | null,
  { width, all }: RepairTextOptions,
): string[] {
  const { method, changedFrom, steps, runs } = repair
  const others = REPAIR_METHODS.filter((one) => one !== method).map((one) => `--method ${one}: ${METHOD_TITLES[one]}`)
  const before = changedFrom === null ? '' : ` (before: ${METHOD_TITLES[changedFrom]})`
  return [
    `STEPS: ${METHOD_TITLES[method]} (other methods: ${others.join('; ')})`,
    `  method because: ${methodReasonText(repair, utcText)}${before}`,
    ...steps.flatMap((step, index) => {
      const head = ` ${index + 1}. [${step.status === 'now' ? 'ready' : stepWord(step, steps)}] ${step.title}`
      const last = runs.findLast((run) => run.step === step.id)
      const run = last === undefined ? [] : [`     last run here: ${utcText(last.startedAt)}: ${endText(last)}`]
      const seen = step.seenAt === null ? step.seen : `${step.seen ?? 'seen'} at ${utcText(step.seenAt)}`
      if (PASSED.has(step.status) && !all)
        return [head, ...(seen === null || step.id === 'stop' ? [] : [`     ${seen}`]), ...run]
      return [
        head,
        `     why:   ${step.why}`,
        ...[...step.how, ...profileActions(step, repair, commands)].flatMap((one) =>
          actionLines(one, connection, width),
        ),
        `     check: ${step.check}`,
        ...(seen === null ? [] : [`     ${step.seenAt === null ? 'now: ' : 'seen:'}  ${seen}`]),
        ...run,
      ]
    }),
  ]
}

function profileActions(
  { id, command, status }: RepairStep,
  repair: Repair,
  commands: RepairCommands | null,
): StepAction[] {
  if (command === null || commands?.[command] === undefined || status === 'blocked') return []
  // A start has to name its disk, which the cluster does not show.
  const words = repairWords(id === 'start' ? { ...repair.choices, method: repair.method } : repair.choices)
  return [
    { kind: 'words', text: "or run the profile's command, which is shown and asks first" },
    { kind: 'program', words: [...words, '--run', command] },
  ]
}

function actionLines(action: StepAction, connection: Connection, width: number | null): string[] {
  switch (action.kind) {
    case 'words':
      return [`     do:    ${action.text}`]
    case 'config':
      return [`     set:   ${action.line}`]
    case 'onHost':
      return commandLines(action.words, width).map((line) => `     ${line}`)
    case 'program':
      return runLines(connection, action.words, width).map((line) => `     ${line}`)
  }
}

/** `2 of 5 in sync; orders-1 45% (450 of 1,000), 20 offsets/s, some 28 s`. */
export function progressText(progress: ReturnProgress, { all }: Pick<RepairTextOptions, 'all'>): string[] {
  const { broker, directory, replicas, inSync, done } = progress
  const where =
    directory === null
      ? 'directories not reported'
      : directory === 'missing'
        ? 'directory not among its directories (any more)'
        : `directory ${directory}`
  const waiting = replicas.filter((one) => !isInSync(one))
  const shown = listsEach(waiting.length, all) ? waiting : waiting.slice(0, 10)
  return [
    `broker ${broker}, ${where}; ${numberText(inSync)} of ${counted(replicas.length, 'replica')} in sync${done ? (writtenOffIn(progress).length === 0 ? ': done' : '; nothing more to wait for') : ''}`,
    ...shown.map((one) => `  ${partitionName(one)}: ${replicaText(one)}`),
    ...(shown.length < waiting.length ? [`  and ${numberText(waiting.length - shown.length)} more`] : []),
  ]
}

function replicaText(one: ReplicaProgress): string {
  if (one.state !== 'catchingUp') return REPLICA_WORDS[one.state]
  const share = shareCaughtUp(one)
  const percent = share === null ? '?' : `${Math.floor(share * 100)}%`
  const rate = one.offsetsPerSecond === null ? '' : `, ${numberText(Math.round(one.offsetsPerSecond))} offsets/s`
  const rest = one.remainingMs === null ? '' : `, some ${numberText(Math.ceil(one.remainingMs / 1000))} s to go`
  return `${bar(share)} ${percent} (${numberText(one.logEndOffset)} of ${numberText(one.leaderEndOffset)} of broker ${one.leader ?? '?'})${rate}${rest}, ${REPLICA_WORDS.catchingUp}`
}

const BAR_WIDTH = 20
function bar(share: number | null): string {
  const full = Math.round((share ?? 0) * BAR_WIDTH)
  return `[${'#'.repeat(full)}${'-'.repeat(BAR_WIDTH - full)}]`
}

/** The directories of a broker that need a repair, each with its gate. */
export function repairsText(
  broker: number,
  repairs: readonly RepairFacts[],
  paths: readonly (string | null)[],
  width: number | null,
): TextLine[] {
  if (repairs.length === 0) {
    return [`Nothing to repair: no log directory of broker ${broker} is known to have failed (${paths.join(', ')}).`]
  }
  const unsafe = (how: string, gate: Gate): string[] =>
    gate.open ? [] : [`Not safe to start broker ${broker} with ${how}: ${gateLines(gate, broker).join('; ')}.`]
  return [
    ...columns(
      [
        { title: 'LOG DIRECTORY', mayCut: true },
        { title: 'STATE' },
        { title: 'REPLICAS', align: 'right' },
        { title: 'WITHOUT LEADER', short: 'LEADERLESS', align: 'right' },
        { title: 'GATE' },
      ],
      repairs.map(({ path, phase, held, gate }) => [
        path,
        PHASE_WORDS[phase],
        numberText(held.partitions.length),
        numberText(held.partitions.filter(({ leader }) => leader === null).length),
        gate.open ? 'open' : `SHUT${gate.holds.length === 0 ? '' : ` by ${counted(gate.holds.length, 'partition')}`}`,
      ]),
      width,
    ),
    ...repairs.slice(0, 1).flatMap(({ starts }) => unsafe('its old disks', starts.intact)),
    ...repairs.flatMap(({ path, gate }) => unsafe(`an empty ${path}`, gate)),
  ]
}

const PHASE_WORDS: Readonly<Record<RepairPhase, string>> = {
  nothing: 'online',
  failed: 'OFFLINE',
  away: 'broker down',
  emptyBack: 'EMPTY, may lead',
  wiped: 'maybe wiped',
  catchingUp: 'catching up',
  unknown: 'unknown',
}
