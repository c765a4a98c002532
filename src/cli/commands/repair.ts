import type { Assessment } from '../../assessment/assessment.js'
import { writtenOffIn } from '../../assessment/repair/progress.js'
import { type Repair, type RepairChoices, repairOf, repairsOf, repairWords } from '../../assessment/repair/repair.js'
import { nothingText } from '../../assessment/repair/run-refusal.js'
import { unreadLogsToSaveBeforeStart } from '../../incident/detectors/unread-disks-advice.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import { type Document, sentences } from '../../views/document.js'
import { programOn } from '../../views/program.js'
import { documentText } from '../../views/render.js'
import { repairReport, repairSummary } from '../../views/repair.js'
import { repairsReport, returnReport } from '../../views/repair-progress.js'
import { dangerLines, nextStepLines, screenWidth } from '../../views/steps-text.js'
import { progressToJson, repairInShort, repairToJson } from '../json/repair-json.js'
import type { RepairGiven } from '../options/repair.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { watch } from '../process/watch.js'
import { assessDirectories } from '../tasks/assess-directories.js'
import { type Connected, withCluster } from '../tasks/connected.js'
import { partitionsNamed } from '../tasks/named-partitions.js'
import { electForRepair, runForRepair } from '../tasks/run-repair-step.js'

export const repair: CommandHandler<RepairGiven> = (context, { logDir, ...options }) => {
  const { broker, method = null, run } = options
  if (options.watch === true && run !== undefined) throw new CliError(EXIT.usage, 'give either --watch or --run STEP')
  const needsPath = options.watch === true ? '--watch' : run !== undefined ? '--run' : method && '--method'
  if (logDir === undefined && needsPath) {
    throw new CliError(EXIT.usage, `${needsPath} goes with one directory: give --log-dir PATH`)
  }
  const writtenOff = new Set(partitionsNamed(options.writeOff ?? [], '--write-off'))
  return withCluster(context, options, async (connected) => {
    if (logDir === undefined) return list(context, connected, broker, writtenOff)
    const choices: RepairChoices = { broker, path: asReported(logDir), method, writtenOff }
    const read = async (previous: Repair | null): Promise<Repair> =>
      repairOf(await assessDirectories(context, connected, choices, previous !== null), choices, previous)
    if (options.watch === true) return watchReturn(context, connected, read, options.all === true)
    const found = await read(null)
    if (run === undefined) return show(context, connected, found, options)
    noteDanger(context, found.assessment)
    return run === 'elect'
      ? electForRepair(context, connected, found, { ...options, logDir })
      : runForRepair(context, connected, found, run, { ...options, logDir }, () => read(found))
  })
}

/** Brokers name their directories as Java does: without a slash at the end, nor two in a row. */
function asReported(path: string): string {
  return path.replace(/\/+/g, '/').replace(/(?<=.)\/$/, '')
}

function noteDanger({ output }: CommandContext, assessment: Assessment): void {
  for (const line of dangerLines(assessment, screenWidth(output.columns))) output.note(line)
}

/** All failed directories of a broker, since one start brings all of them back. */
async function list(
  context: CommandContext,
  connected: Connected,
  broker: number,
  writtenOff: ReadonlySet<string>,
): Promise<number> {
  const { output } = context
  const { name, readOnly, connection } = connected
  const assessment = await assessDirectories(context, connected, { broker, writtenOff })
  const { reading, incident } = assessment
  const repairs = repairsOf(assessment, broker, writtenOff)
  if (output.json) {
    noteDanger(context, assessment)
    const unreadDisks = unreadLogsToSaveBeforeStart(incident.remembered, reading.snapshot).filter(
      (disk) => disk.broker === broker,
    )
    output.document({ broker, repairs: repairs.map(repairInShort), unreadDisks })
    return EXIT.done
  }
  const paths = reading.directories?.all.map(({ path }) => path).join(', ')
  const nothing = `Nothing to repair: no log directory of broker ${broker} is known to have failed (${paths}).`
  const report: Document = [
    ...(repairs.length === 0 ? sentences([nothing]) : repairsReport(broker, repairs)),
    ...repairs.flatMap(({ path }) => [
      { sentence: `How ${path} is repaired:` },
      { command: programOn(connection)(repairWords({ broker, path, writtenOff, method: null })) },
    ]),
  ]
  output.text([
    clusterHeading(reading.snapshot, name, readOnly),
    ...documentText(report, { width: output.columns, all: true }),
    ...nextStepLines(assessment, connection, output.columns),
  ])
  return EXIT.done
}

function show({ output }: CommandContext, connected: Connected, found: Repair, options: RepairGiven): number {
  const { assessment, phase, impact } = found
  const nothing = phase === 'nothing' ? nothingText(found) : null
  const page = { width: output.columns, all: options.all === true }
  if (output.json) {
    if (nothing !== null) output.note(nothing)
    output.document({ repair: repairToJson(found) })
  } else {
    output.text([
      clusterHeading(assessment.reading.snapshot, connected.name, connected.readOnly),
      ...documentText(repairReport(found, programOn(connected.connection), page.all), page),
      ...nextStepLines(assessment, connected.connection, output.columns),
    ])
  }
  return impact.noGoAhead !== null && nothing === null ? EXIT.failed : EXIT.done
}

/** Text whenever it says something new, or one JSON document for each reading. Ends when all is in sync. */
function watchReturn(
  context: CommandContext,
  { name, readOnly, connection }: Connected,
  read: (previous: Repair | null) => Promise<Repair>,
  all: boolean,
): Promise<number> {
  const { output, interruption } = context
  let previous: Repair | null = null
  let shown = ''
  return watch(context, async () => {
    // A watch outlives a cluster that is unavailable for a while, but not one that never answered.
    const found = await read(previous).catch((error: unknown) => {
      if (previous === null || interruption.exit !== null) throw error
      output.note(`not read: ${messageOf(error)}`)
      return null
    })
    if (found === null) return null
    const { assessment, phase, broker, path, progress, wiped } = found
    if (output.json) output.document({ broker, logDir: path, phase, progress: progressToJson(progress), wiped })
    else {
      const urgent = phase === 'emptyBack' ? nextStepLines(assessment, connection, output.columns) : []
      const page = { width: output.columns, all }
      const lines = [...urgent, ...documentText(returnReport(progress), page)]
      if (previous === null) output.text([clusterHeading(assessment.reading.snapshot, name, readOnly)])
      if (JSON.stringify(lines) !== shown) output.text(lines)
      shown = JSON.stringify(lines)
      if (phase === 'wiped' || phase === 'nothing') output.text(documentText(repairSummary(found), page))
    }
    previous = found
    if (phase !== 'nothing' && phase !== 'wiped' && !output.closed) return null
    return phase !== 'wiped' && writtenOffIn(progress).length === 0 ? EXIT.done : EXIT.failed
  })
}
