import { hasBroker } from '../../assessment/assessment.js'
import { hasClosingWork } from '../../assessment/closing/closing-steps.js'
import { withStartsUnderWay } from '../../assessment/starts-under-way.js'
import { type ClusterStatus, statusOf } from '../../assessment/status.js'
import { acknowledgeWiped, record } from '../../incident/incident-stores.js'
import { shownOutcomes } from '../../incident/outcome/outcome.js'
import { type SeenFailure, seenFailures } from '../../incident/state/directories.js'
import { fromControllersText, partitionName, SHOWN_WITH_BROKERS, someNames } from '../../kafka/cluster/snapshot.js'
import { withFailedDirectories } from '../../recovery/read/read-directories.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { plainText, type TextLine } from '../../views/lines.js'
import { statusScreen } from '../../views/status-screen.js'
import { statusText } from '../../views/status-text.js'
import { fullStepListLines, nextStepLines, screenWidth } from '../../views/steps-text.js'
import { outcomesToJson } from '../json/outcome-json.js'
import { statusToJson } from '../json/status-json.js'
import { stepsToJson } from '../json/steps-json.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { EXIT, messageOf } from '../process/exit.js'
import { watch } from '../process/watch.js'
import { learnHosts } from '../tasks/learn-hosts.js'
import { liveAssessmentOf, type Session, type SessionRead, withSession } from '../tasks/session.js'

export interface StatusOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly watch?: boolean
  readonly untilHealthy?: boolean
  readonly exitCode?: boolean
  readonly acknowledgeWiped?: boolean
  /** Broker ids. */
  readonly acknowledgeUnsaved?: readonly number[]
}

/**
 * Prints the cluster's state and the next recovery step, once or repeatedly. It exits with 3 if no broker answers.
 * Other problems make it exit with 1 only with --exit-code.
 */
export const status: CommandHandler<StatusOptions> = (context, options) =>
  withSession(context, options, async (session) => {
    const watching = options.watch === true || options.untilHealthy === true
    // Acknowledge only once, before the watch: the operator has not seen losses that happen later.
    if (options.acknowledgeWiped === true) await acknowledge(context, session)
    for (const broker of new Set(options.acknowledgeUnsaved)) await giveUp(context, session, broker)
    let shown: string | null = null
    return watch(context, async () => {
      // A watch tolerates a cluster that is unavailable for a while, but not one that never answered.
      const current = await readOnce(context, session, watching && shown !== null)
      const isFirst = shown === null
      if (current !== null) shown = show(context, session, current, shown, options)
      // This comes after the output, so that a slow host does not delay it.
      if (isFirst && current?.status != null)
        await learnHosts(context, session.target.hosts, current.reading.assessment)
      const isWell = current?.status?.healthy === true && !hasClosingWork(current.reading.assessment)
      if (watching && !context.output.closed && !(options.untilHealthy === true && isWell)) return null
      if (current !== null && !hasBroker(current.reading.assessment)) return EXIT.unreachable
      return options.exitCode === true && !isWell ? EXIT.failed : EXIT.done
    })
  })

/** Acknowledges wiped partitions. It reads the cluster first, so that none is acknowledged that was never reported. */
async function acknowledge({ output }: CommandContext, session: Session): Promise<void> {
  const { reading } = liveAssessmentOf(await session.read())
  const known = await acknowledgeWiped(session.ports.memory, reading.snapshot.clusterId)
  output.note(
    known.length === 0
      ? 'nothing to acknowledge: no wiped partition is remembered'
      : `acknowledged, and reported no more: ${known.map(partitionName).join(' ')}`,
  )
}

/** Gives up the records that only this broker's disk holds, so that they no longer block its start. */
async function giveUp({ output }: CommandContext, session: Session, broker: number): Promise<void> {
  const { reading, incident, steps } = (await session.read()).assessment
  const asked = steps.filter(
    ({ action, broker: about }) =>
      about === broker && (action.kind === 'giveUp' || (action.kind === 'declare' && action.question === 'mount')),
  )
  const unread = incident.remembered.unreadDisks.filter((disk) => disk.broker === broker)
  if (asked.length + unread.length === 0) {
    return output.note(`nothing to acknowledge: no election left a log of broker ${broker} unread`)
  }
  const known = new Map(
    [...unread, ...asked].flatMap(({ partitions }) => partitions.map((at) => [partitionName(at), at])),
  )
  const text = `acknowledged: what only the disk of broker ${broker} holds of ${someNames([...known.values()])} may be deleted`
  await record(session.ports, reading.snapshot.clusterId, {
    type: 'diskGivenUp',
    broker,
    partitions: [...known.values()],
    at: new Date(),
  })
  output.note(text)
}

interface Current {
  readonly reading: SessionRead
  /** Null if no broker answers. */
  readonly status: ClusterStatus | null
  /** The remembered directory failures of brokers that are down. */
  readonly seen: readonly SeenFailure[]
}

/** Reads the cluster. If `tolerant`, a failed read is noted and returns null instead of throwing. */
async function readOnce(context: CommandContext, session: Session, tolerant: boolean): Promise<Current | null> {
  try {
    const fresh = await session.read()
    const read = { ...fresh, assessment: withStartsUnderWay(fresh.assessment) }
    if (read.connected === null) return { reading: read, status: null, seen: [] }
    const { snapshot } = read.assessment.reading
    const problems: string[] = []
    const seen = seenFailures(snapshot, await withFailedDirectories(read.assessment, session.ports, problems))
    for (const problem of problems) context.output.note(`warning: ${problem}`)
    return { reading: read, status: statusOf(read.assessment.reading), seen }
  } catch (error) {
    if (!tolerant || context.interruption.exit !== null) throw error
    context.output.note(`not read: ${messageOf(error)}`)
    return null
  }
}

/** Prints JSON on every call, and text only if it differs from `shown`. Returns the text that is now on screen. */
function show(
  { output, program }: CommandContext,
  { target }: Session,
  { reading, status: current, seen }: Current,
  shown: string | null,
  options: StatusOptions,
): string {
  const { assessment, connection } = reading
  const { snapshot, ordersLeft } = assessment.reading
  if (output.json) {
    const steps = stepsToJson(assessment)
    const losses = outcomesToJson(shownOutcomes(assessment))
    if (reading.connected === null)
      output.document({ error: { exit: EXIT.unreachable, message: messageOf(reading.error) }, ...losses, steps })
    else if (current !== null) {
      const message = fromControllersText(snapshot)
      const failure = message === null ? {} : { error: { exit: EXIT.unreachable, message } }
      output.document({
        ...failure,
        ...statusToJson(assessment, target.name, seen),
        ...losses,
        ordersLeft,
        steps,
      })
    }
    return ''
  }
  const { name, readOnly } = target
  const width = output.columns
  const problems = snapshot.problems.filter(({ code }) => !SHOWN_WITH_BROKERS.has(code))
  const errors = reading.connected === null ? [`${program}: ${messageOf(reading.error)}`] : []
  const above = [...errors, ...new Set(problems.map(({ text }) => `warning: ${text}`))]
  const [heading = '', ...lines]: TextLine[] =
    options.all === true && current !== null
      ? [
          ...statusText(current, assessment, clusterHeading(snapshot, name, readOnly), {
            width,
            seen,
            ordersLeft: ordersLeft.length,
          }),
          ...(assessment.steps.length === 0 ? [] : ['', ...fullStepListLines(assessment, screenWidth(width)), '']),
          ...nextStepLines(assessment, connection, width),
        ]
      : statusScreen(current, assessment, { name, readOnly, connection, columns: width, above })
  const block = lines.map(plainText).join('\n')
  if (block !== shown) {
    // Warnings come first, so that the output ends with the next step.
    for (const line of above) output.note(line)
    output.text(shown === null ? [heading, ...lines] : ['', heading, ...lines])
  }
  return block
}
