import { partitionName, type ReadProblem, type TopicPartition } from '../../cluster/snapshot.js'
import { someNames } from '../../recovery/missing-brokers/alarm-lines.js'
import { acknowledgeWiped } from '../../recovery/missing-brokers/remembered.js'
import { acknowledgeUnread } from '../../recovery/missing-brokers/unread-disks-memory.js'
import { type ClusterStatus, readStatus } from '../../recovery/use-cases/read-status.js'
import { nodeSeenPlacementsStorage } from '../../repair/node-seen-placements-storage.js'
import { noteFailures, type SeenFailure } from '../../repair/use-cases/note-failures.js'
import { statusToJson } from '../json/status-json.js'
import type { AllOption, ConnectionOptions, JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { EXIT, messageOf } from '../process/exit.js'
import { watch } from '../process/watch.js'
import { type Connected, withCluster } from '../tasks/connected.js'
import { ordersLeftOn, seenFolder } from '../tasks/journals.js'
import { clusterHeading } from '../text/cluster-heading.js'
import { nextLines } from '../text/command-line.js'
import { afterStatus } from '../text/next-steps.js'
import { noteProblems } from '../text/noted.js'
import { statusText } from '../text/status-text.js'

export interface StatusOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly watch?: boolean
  readonly untilHealthy?: boolean
  readonly exitCode?: boolean
  readonly acknowledgeWiped?: boolean
  /** Broker ids. */
  readonly acknowledgeUnsaved?: readonly number[]
}

export const status: CommandHandler<StatusOptions> = (context, options) =>
  withCluster(context, options, async (connected) => {
    const watching = options.watch === true || options.untilHealthy === true
    // Once: no one has seen yet what comes later.
    if (options.acknowledgeWiped === true) await acknowledge(context, connected)
    for (const broker of new Set(options.acknowledgeUnsaved)) await giveUp(context, connected, broker)
    let shown = ''
    return watch(context, async () => {
      const current = await readOnce(context, connected, watching)
      if (current !== null) shown = show(context, connected, current, shown, options)
      const healthy = current?.status.healthy === true
      if (watching && !context.output.closed && !(options.untilHealthy === true && healthy)) return null
      return options.exitCode === true && !healthy ? EXIT.failed : EXIT.done
    })
  })

/** What is wiped by now is read first, so that no partition is acknowledged that was never reported. */
async function acknowledge(context: CommandContext, connected: Connected): Promise<void> {
  const current = await readOnce(context, connected, false)
  if (current === null) return
  const known = await acknowledgeWiped(connected.memory, current.status.snapshot.clusterId)
  context.output.note(
    known.length === 0
      ? 'nothing to acknowledge: no wiped partition is remembered'
      : `acknowledged, and reported no more: ${known.map(partitionName).join(' ')}`,
  )
}

/** Its start is no longer held up by what only its disk holds. */
async function giveUp({ output }: CommandContext, { cluster, memory }: Connected, broker: number): Promise<void> {
  const { clusterId } = await cluster.readPartitions([])
  const known = (await acknowledgeUnread(memory, clusterId, broker)).flatMap(({ partitions }) => partitions)
  output.note(
    known.length === 0
      ? `nothing to acknowledge: no election left a log of broker ${broker} unread`
      : `acknowledged: what only the disk of broker ${broker} holds of ${someNames(known)} may be deleted`,
  )
}

/** What was read, and what is remembered of directories whose broker is down. */
interface Current {
  readonly status: ClusterStatus
  readonly seen: readonly SeenFailure[]
  readonly ordersLeft: readonly TopicPartition[]
}
/** What the table of brokers and its lines say already. */
const SHOWN_ABOVE: ReadonlySet<ReadProblem['code']> = new Set(['brokerDown', 'unreachable', 'notOnListener'])

/** Null: not read this time. A watch outlives a cluster that is away for a while. */
async function readOnce(context: CommandContext, connected: Connected, watching: boolean): Promise<Current | null> {
  try {
    const status = await context.interruption.whileReading(
      readStatus(connected.forWholeRead(), connected.requestTimeoutMs, connected.memory),
    )
    const { seenEmpty } = status.situation.remembered
    const { seen, problem } = await noteFailures(status.snapshot, nodeSeenPlacementsStorage(seenFolder()), seenEmpty)
    if (problem !== null) context.output.note(`warning: ${problem}`)
    const ordersLeft = await ordersLeftOn(connected.journals, status.snapshot.clusterId)
    return { status: { ...status, healthy: status.healthy && ordersLeft.length === 0 }, seen, ordersLeft }
  } catch (error) {
    if (!watching || context.interruption.exit !== null) throw error
    context.output.note(`not read: ${messageOf(error)}`)
    return null
  }
}

/** JSON each time, text when it says something new. Returns what now stands there. */
function show(
  context: CommandContext,
  connected: Connected,
  { status: current, seen, ordersLeft }: Current,
  shown: string,
  options: StatusOptions,
): string {
  const { output } = context
  if (output.json) {
    output.document({ ...statusToJson(current, connected.name, seen), ordersLeft })
    return shown
  }
  const [heading = '', ...lines] = statusText(
    current,
    clusterHeading(current.snapshot, connected.name, connected.readOnly),
    { width: output.columns, all: options.all === true, seen, ordersLeft: ordersLeft.length },
  )
  lines.push(...afterStatus(current, seen).flatMap((step) => nextLines(options, step, output.columns)))
  const block = lines.join('\n')
  if (block !== shown) {
    // Before the text, whose last lines are the sum.
    noteProblems(
      output,
      current.snapshot.problems.filter(({ code }) => !SHOWN_ABOVE.has(code)),
    )
    output.text(shown === '' ? [heading, ...lines] : ['', heading, ...lines])
  }
  return block
}
