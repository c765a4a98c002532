import { inStateFolder, stateFolders } from '../../config/state-folder.js'
import { skipStep, writesToCluster } from '../../guide/perform.js'
import { accountSummary } from '../../history/account-parts.js'
import type { Step, StepCode } from '../../recovery/advice/step.js'
import { totalsOf } from '../../recovery/incident/totals.js'
import { count, counted } from '../../text/wording.js'
import { stepsToJson } from '../json/steps-json.js'
import type { AllOption, ConnectionOptions, JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { TextLine } from '../process/lines.js'
import type { Output } from '../process/output.js'
import { type GuideSession, type Reading, withGuide } from '../tasks/guide-session.js'
import { atTerminal, unattended } from '../tasks/operator.js'
import { readAccount } from '../tasks/read-account.js'
import { type Turn, Walk } from '../tasks/walk.js'
import { clusterHeading } from '../text/cluster-heading.js'
import { runLines } from '../text/command-line.js'
import { answerLines, hostAdvice, labelled, nextStepLines, screenWidth, wholePathLines } from '../text/steps-text.js'

export interface RecoverOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly dryRun?: boolean
  readonly yes?: boolean
  readonly accept?: readonly StepCode[]
  readonly step?: string
  readonly skip?: boolean
  readonly salvage?: string
  /** For each broker; 0: no limit. */
  readonly maxBytesPerSecond: number
  /** ms */
  readonly timeLimitMs: number
}

/** Between two readings while a step is awaited. ms */
const POLL_MS = 1_000

export const recover: CommandHandler<RecoverOptions> = (context, options) => {
  if (options.skip === true && options.step === undefined) throw new CliError(EXIT.usage, '--skip goes with --step ID')
  return withGuide(context, options, async (session) => {
    const { output } = context
    const accepted = new Set(options.accept)
    const isAsked = output.canAsk && options.yes !== true
    const walk = new Walk(
      context,
      session,
      isAsked ? atTerminal(context, accepted) : unattended(options.yes === true, accepted),
      {
        all: options.all === true,
        timeLimitMs: options.timeLimitMs,
        pollMs: POLL_MS,
        maxBytesPerSecond: options.maxBytesPerSecond === 0 ? null : options.maxBytesPerSecond,
        folders: {
          salvages: options.salvage ?? inStateFolder('salvages'),
          salvageIndex: inStateFolder('salvage-index'),
          reports: stateFolders().reports,
        },
      },
    )
    const first = await session.read()
    const { name, readOnly } = session.target
    walk.say(
      first.connected === null
        ? 'No broker answers. These steps come from the incident record.'
        : clusterHeading(first.guide.view.snapshot, name, readOnly),
    )
    const { reading, turn } =
      options.dryRun === true
        ? await dryRun(context, walk, first)
        : options.step === undefined
          ? await walk.toEnd(first)
          : await oneStep(walk, session, first, options.step, options.skip === true)
    const { guide } = reading
    const width = screenWidth(output.columns)
    const [step] = guide.steps
    if (step === undefined)
      walk.say('', ...(await endLines(output, reading)).flatMap((line) => labelled('', line, 0, width)))
    else if (turn !== 'next') walk.say('', ...stoppedLines(step, turn, reading, options, width))
    else if (options.dryRun !== true) walk.say('', ...nextStepLines(guide, reading.connection, output.columns))
    if (output.json) {
      const performed = walk.performed.map(({ step: { id }, outcome: { isDone, text, notes } }) => ({
        id,
        done: isDone,
        text,
        notes,
      }))
      output.document({
        performed,
        stopped: turn === 'next' ? null : turn,
        steps: stepsToJson(guide),
        totals: totalsOf(guide.incident.progress),
      })
    }
    if (turn === 'decision' && options.yes !== true && step?.kind !== 'declare') return EXIT.refused
    const isOneStep = options.dryRun === true || options.step !== undefined
    return turn === 'next' && (isOneStep || offlineIn(reading) === 0) ? EXIT.done : EXIT.failed
  })
}

interface Ended {
  readonly reading: Reading
  readonly turn: Turn
}

async function dryRun({ output }: CommandContext, walk: Walk, reading: Reading): Promise<Ended> {
  const { steps, done } = reading.guide
  const [step] = steps
  if (step === undefined) return { reading, turn: 'next' }
  walk.say(...wholePathLines(reading.guide, screenWidth(output.columns)))
  if (writesToCluster(step)) {
    walk.say('', `Step ${done.length + 1} in detail:`)
    await walk.preview(step, reading)
  }
  walk.say('', 'Dry run: nothing was sent. Later steps assume that undeclared disks are intact.')
  return { reading, turn: 'next' }
}

async function oneStep(walk: Walk, session: GuideSession, first: Reading, id: string, skip: boolean): Promise<Ended> {
  const { steps, done } = first.guide
  if (done.some((step) => step.id === id)) {
    walk.say(`Step ${id} is done already.`)
    return { reading: first, turn: 'next' }
  }
  const readyIn = ({ guide }: Reading): Step | undefined =>
    guide.steps.find((step) => step.id === id && step.state === 'ready')
  if (readyIn(first) === undefined) {
    const next =
      steps[0] === undefined
        ? 'no step is left'
        : `the next one is ${steps[0].id} (${steps[0].title.replace(/\.$/, '')})`
    throw new CliError(EXIT.refused, `--step ${id}: this step is not ready; ${next}; nothing was sent`)
  }
  let reading = first
  for (let step = readyIn(reading); step !== undefined; step = readyIn(reading)) {
    const turn = skip
      ? await skipStep(reading.guide, step, session.ports).then((): Turn => 'next')
      : await walk.take(step, reading)
    if (turn !== 'next') return { reading, turn: hasFailed(walk) ? 'failed' : turn }
    reading = await session.read()
  }
  return { reading, turn: 'next' }
}

function hasFailed({ performed }: Walk): boolean {
  return performed.at(-1)?.outcome.isDone === false
}

function offlineIn({ guide }: Reading): number {
  return guide.view.snapshot.partitions.filter(({ leader }) => leader === null).length
}

/** The state of the cluster once no step is left, and what the incident has cost. */
export async function endLines(output: Output, reading: Reading): Promise<string[]> {
  const { view, incident } = reading.guide
  const { partitions } = view.snapshot
  const offline = offlineIn(reading)
  const behind = partitions.filter(
    ({ leader, isr, replicas }) => leader !== null && isr.length < replicas.length,
  ).length
  const state =
    offline > 0
      ? `No step is left, but ${count(offline)} of ${counted(partitions.length, 'partition')} still ${offline === 1 ? 'has' : 'have'} no leader.`
      : `No step is left. All ${count(partitions.length)} partitions have a leader${behind === 0 ? '' : `; ${count(behind)} still under-replicated`}.`
  return [
    state,
    ...(incident.progress.id === null
      ? []
      : accountSummary(await readAccount(output, view.snapshot.clusterId, incident.progress))),
  ]
}

/** Why the walk has stopped at a step, and the commands that go on from there. */
function stoppedLines(
  step: Step,
  turn: Turn,
  { guide, connection }: Reading,
  options: RecoverOptions,
  width: number,
): TextLine[] {
  const say = (text: string): string[] => labelled('', text, 0, width)
  const run = (...words: readonly string[]): string[] => runLines(connection, words, width)
  const again = [
    'recover',
    ...(options.yes === true ? ['--yes'] : []),
    ...(options.salvage === undefined ? [] : ['--salvage', options.salvage]),
  ]
  const skipping = step.isOptional
    ? [...say('Or go on without it:'), ...run('recover', '--step', step.id, '--skip')]
    : []
  const { action } = step
  if (action.kind === 'declare') {
    const declaring = [
      'declare',
      '--broker',
      String(action.broker),
      '--disks',
      'STATE',
      ...(action.logDir === null ? [] : ['--log-dir', action.logDir]),
    ]
    const paths =
      action.question === 'mount'
        ? 'Mount or copy the disk here. Repeat its state, and add --log-dir PATH for each log directory; without one, the next step gives the disk up:'
        : 'Add --log-dir PATH for where a readable disk is mounted, or to name the one directory that was emptied:'
    return [
      ...say(`Stopped: this step needs your answer.${action.question === 'mount' ? '' : ' STATE is one of:'}`),
      ...answerLines(step),
      ...say(paths),
      ...run(...declaring),
    ]
  }
  if (turn === 'byHand')
    return [
      ...say(`Stopped: this step is yours. ${hostAdvice(step, guide)} Then run:`.replace('  ', ' ')),
      ...run(...again),
      ...skipping,
    ]
  if (turn === 'timedOut')
    return [
      ...say(`Stopped: the cluster did not show this step's effect in time. To wait again:`),
      ...run(...again),
      ...skipping,
    ]
  if (turn === 'failed')
    return [...say('Stopped: this step has failed. Fix the cause, then run:'), ...run(...again), ...skipping]
  const accept = step.accept.length === 0 ? [] : ['--accept', step.accept.join(',')]
  const confirmed = ['recover', '--yes', ...again.slice(1).filter((word) => word !== '--yes'), ...accept]
  return [
    ...say('Stopped: this step is not confirmed, and nothing was sent for it. To go on:'),
    ...run(...confirmed),
    ...skipping,
  ]
}
