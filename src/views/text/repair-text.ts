import { impactLines } from '../../assessment/repair/impact-lines.js'
import { methodReasonText } from '../../assessment/repair/method.js'
import {
  type ReplicaProgress,
  type ReturnProgress,
  shareCaughtUp,
  writtenOffIn,
} from '../../assessment/repair/progress.js'
import type { Repair, RepairReading } from '../../assessment/repair/reading.js'
import type { RepairLine } from '../../assessment/repair/repair-line.js'
import {
  diagnosisLines,
  hasImpact,
  METHOD_TITLES,
  REPLICA_WORDS,
  stepWord,
} from '../../assessment/repair/repair-lines.js'
import {
  type RepairMethod,
  type RepairStep,
  repairWords,
  type StepAction,
} from '../../assessment/repair/repair-step.js'
import type { RepairCommandOptions } from '../../cli/options/repair.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { RepairCommands } from '../../kafka/config/profile-schema.js'
import { commandLines } from '../../lib/text/command-text.js'
import { utcText } from '../../lib/text/wording.js'
import { endText } from '../../recovery/drive/run-command.js'
import type { RunRecord } from '../../recovery/repair/run-records.js'
import { runLines } from './command-line.js'
import { listsEach, namesText } from './grouping.js'
import type { TextLine } from './lines.js'
import { counted, numberText } from './words.js'

export interface RepairTextOptions {
  readonly width: number | null
  readonly all: boolean
}

/** What is known of the directory, and what its repair would do. */
export function diagnosisText(reading: RepairReading, { all }: RepairTextOptions): TextLine[] {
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

/** How each step of a method is done. None is marked as the next one: the list of the recovery says that. */
export function stepsText(
  steps: readonly RepairStep[],
  { taken, reading }: Pick<Repair, 'taken' | 'reading'>,
  runs: readonly RunRecord[],
  connection: RepairCommandOptions,
  commands: RepairCommands | null,
  { width, all }: RepairTextOptions,
): string[] {
  const { method, changedFrom } = taken
  const why = methodReasonText(taken, reading.seenEmptiedAt === null ? null : utcText(reading.seenEmptiedAt))
  const others = (Object.keys(METHOD_TITLES) as RepairMethod[]).filter((one) => one !== method)
  return [
    `STEPS: ${METHOD_TITLES[method]} (other methods: ${others.map((one) => `--method ${one}: ${METHOD_TITLES[one]}`).join('; ')})`,
    `  method because: ${why}${changedFrom === null ? '' : ` (before: ${METHOD_TITLES[changedFrom]})`}`,
    ...steps.flatMap((step, index) => {
      const head = ` ${index + 1}. [${step.status === 'now' ? 'ready' : stepWord(step, steps)}] ${step.title}`
      const last = runs.filter((run) => run.step === step.id).at(-1)
      const run = last === undefined ? [] : [`     last run here: ${utcText(last.startedAt)}: ${endText(last)}`]
      const seen = step.seenAt === null ? step.seen : `${step.seen ?? 'seen'} at ${utcText(step.seenAt)}`
      if (PASSED.has(step.status) && !all)
        return [head, ...(seen === null || step.id === 'stop' ? [] : [`     ${seen}`]), ...run]
      return [
        head,
        `     why:   ${step.why}`,
        ...step.how.flatMap((action) => actionLines(action, connection, width)),
        ...profileActions(step, method, commands, connection).flatMap((action) =>
          actionLines(action, connection, width),
        ),
        `     check: ${step.check}`,
        ...(seen === null ? [] : [`     ${step.seenAt === null ? 'now: ' : 'seen:'}  ${seen}`]),
        ...run,
      ]
    }),
  ]
}

/** The step by the profile's command, with all that was said about this repair. */
function profileActions(
  { id, command, status }: RepairStep,
  method: RepairMethod,
  commands: RepairCommands | null,
  options: RepairCommandOptions,
): StepAction[] {
  if (command === null || commands?.[command] === undefined || status === 'blocked') return []
  // Which disk the broker starts with has to be named: it cannot be seen from here.
  const words = [...sameRepairWords(id === 'start' ? { ...options, method } : options), '--run', command]
  return [
    { kind: 'words', text: "or run the profile's command, which is shown and asks first" },
    { kind: 'program', words },
  ]
}

/** The same repair again, with all that was said about it. */
export function sameRepairWords({ broker, logDir, method, writeOff }: RepairCommandOptions): string[] {
  return repairWords(broker, logDir, {
    ...(writeOff === undefined ? {} : { writtenOff: writeOff }),
    ...(method === undefined ? {} : { method }),
  })
}

function actionLines(action: StepAction, connection: RepairCommandOptions, width: number | null): string[] {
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
  const waiting = replicas.filter(({ state }) => state !== 'inSync' && state !== 'leads')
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
