import type { Assessment } from '../../assessment/assessment.js'
import { orderedRemedyChanges, withDiagnosis } from '../../disks/inspection/diagnose.js'
import { type Inspection, inspectionFileJson } from '../../disks/inspection/inspection.js'
import { InUseError, openLogDirs, pathsOf, sortOutUnusable } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { nodeIdIn } from '../../hosts/find-node.js'
import { UNNAMED_NODE } from '../../hosts/hosts.js'
import type { LogSources } from '../../hosts/layout.js'
import { parseRepairCommand } from '../../kafka/config/repair-command.js'
import { systemClock } from '../../lib/clock.js'
import { hostPath, parseHostPath } from '../../lib/files/host-path.js'
import { checkNewFile, writeNewFile } from '../../lib/files/new-file.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { STANDARD_STREAM } from '../../lib/standard-input.js'
import { lastFailureOfStoppedBroker } from '../../recovery/drive/inspection/last-failure.js'
import { readLastStartFromServerLog } from '../../recovery/drive/inspection/read-last-start.js'
import { type DiskReadingPorts, readLogDirs } from '../../recovery/drive/inspection/read-log-dirs.js'
import type { DriveEvent } from '../../recovery/drive/ports/operator.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { type InspectionChecks, inspectionHeadline, inspectionReport } from '../../views/inspection.js'
import { documentText } from '../../views/render.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { deploymentOf } from '../tasks/deployment.js'
import { withDisks } from '../tasks/disks.js'
import { startProgress } from '../tasks/progress.js'

interface InspectOptions extends JsonOption, ConnectionOptions {
  readonly logDir?: readonly string[]
  readonly broker?: number
  readonly output?: string
  readonly all?: boolean
}

const WHAT_TO_READ =
  "give --broker ID with --host-prefix (on the broker's own host: --host-prefix env), or --log-dir DIR for each directory"

/** Damage and faults are findings, not failures: exit 0 means that the inspection is complete. */
export const inspect: CommandHandler<InspectOptions> = async (context, options) => {
  const { output, interruption } = context
  const { logDir } = options
  const nodes = logDir === undefined ? await (await deploymentOf(context, options))?.supervisor.findNodes() : undefined
  const broker = options.broker ?? (nodes?.length === 1 ? nodes[0]?.broker : undefined)
  if (broker === undefined && nodes !== undefined && options.hostPrefix === undefined)
    throw new CliError(
      EXIT.usage,
      `the cluster has nodes ${nodes.map((node) => node.broker).join(', ')}: give --broker ID`,
    )
  const paths = logDir ?? (broker === undefined ? [] : [hostPath(broker)])
  // Without a broker id, an empty prefix or one with a placeholder does not identify a host.
  if (paths.length === 0 && /\{(host|broker)\}|^$/.test(options.hostPrefix ?? ''))
    throw new CliError(EXIT.usage, WHAT_TO_READ)
  const isPiped = options.output === STANDARD_STREAM
  const file = isPiped ? null : (options.output ?? null)
  if (file !== null) await checkNewFile(file)
  // For local directories the server log is local too, so its options must not reach the host settings.
  const { serverLog: _, serverLogCommand: __, ...withoutLog } = options
  const isLocal = paths.length > 0 && paths.every((path) => parseHostPath(path) === null)
  const progress = startProgress(output)
  const onEvent = (event: DriveEvent): void => {
    if (event.type === 'count' && event.phase === 'check segments')
      progress.count(event.phase, event.done, event.total, event.unit)
  }
  const ports = { clock: systemClock, stop: interruption.signal, onEvent }
  const { inspection, ...checked } = await withDisks(context, isLocal ? withoutLog : options, (disks, assessment) =>
    interruption.whileReading(inspected(disks, assessment, paths, options, ports)),
  ).finally(progress.stop)
  if (file !== null) await writeNewFile(file, `${JSON.stringify(inspectionFileJson(inspection))}\n`)
  const all = options.all === true
  if (isPiped) output.note(inspectionHeadline(inspection, checked))
  if (isPiped || output.json) output.document(inspectionFileJson(inspection))
  else
    output.text(documentText(inspectionReport(inspection, file, all, options, checked), { width: output.columns, all }))
  return EXIT.done
}

async function onlyNodeOn(disks: Disks): Promise<number> {
  const { found, values } = await disks.settingsOf(UNNAMED_NODE)
  const [id = nodeIdIn(values), ...others] = found?.ids ?? []
  if (id !== undefined && others.length === 0) return id
  throw new CliError(
    EXIT.usage,
    id === undefined ? WHAT_TO_READ : `the host has nodes ${id}, ${others.join(', ')}: give --broker ID`,
  )
}

function localLog({ serverLog, serverLogCommand }: InspectOptions): LogSources {
  const logCommand =
    serverLogCommand === undefined ? null : parseRepairCommand(serverLogCommand, '--server-log-command')
  return { serverLog: serverLog ?? null, logCommand }
}

async function inspected(
  disks: Disks,
  assessment: Assessment | null,
  given: readonly string[],
  options: InspectOptions,
  ports: DiskReadingPorts,
): Promise<{ readonly inspection: Inspection } & InspectionChecks> {
  const paths = given.length > 0 ? given : [hostPath(await onlyNodeOn(disks))]
  const remote = parseHostPath(paths[0] ?? '')
  const broker = options.broker ?? remote?.broker
  const layout = remote === null ? null : await disks.layoutOf(remote.broker)
  const last = await readLastStartFromServerLog(disks, layout ?? localLog(options))
  const owner = broker === undefined ? {} : { broker }
  const ifRunning = 'stop the broker first, or read it over the network with replicas'
  const named = await pathsOf(disks, paths)
  // An empty remote path, as in `broker-3:`, stands for all log directories that are detected on that broker's host.
  // Skip unusable directories only if they were detected. One that the operator named may be mistyped, and is refused.
  const { usable, unusable } =
    remote?.path === '' ? await sortOutUnusable(disks, named) : { usable: paths, unusable: [] }
  const dirs = await openLogDirs(usable, { disks, ifRunning, ...owner }).catch((error: unknown) => {
    if (!(error instanceof InUseError) || typeof last === 'string' || last?.recovery == null) throw error
    throw new InputFileError(`${error.fact}. ${last.recovery}`)
  })
  const open = { disks, dirs, unusable, layout, ...owner }
  const { inspection, diagnose } = await readLogDirs(assessment, open, ports)
  const diagnosis = await diagnose()
  const failure = await lastFailureOfStoppedBroker(disks, last, dirs, diagnosis.findings)
  const lastStart = typeof last === 'string' ? `${failure?.text ?? ''} ${last}`.trim() : failure?.text
  return {
    inspection: { ...withDiagnosis(inspection, diagnosis), ...(lastStart != null && { lastStart }) },
    isCompared: diagnosis.isCompared,
    isZookeeperAssumed: diagnosis.isZookeeperAssumed,
    hasFailed: failure?.isStanding === true,
    changes: orderedRemedyChanges(diagnosis.findings.filter(({ isAutomatic }) => isAutomatic)),
  }
}
