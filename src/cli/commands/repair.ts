import { type ReturnProgress, writtenOffIn } from '../../assessment/repair/progress.js'
import type { Repair, RepairReading } from '../../assessment/repair/reading.js'
import { nothingText } from '../../assessment/repair/repair-lines.js'
import { nodeDirectoriesStore } from '../../incident/seen-placements-file.js'
import { readRepairSteps } from '../../recovery/repair/read-repair-steps.js'
import { nodeRunRecords } from '../../recovery/repair/run-records.js'
import { clusterHeading } from '../../views/text/cluster-heading.js'
import { noteProblems } from '../../views/text/noted.js'
import { diagnosisText, progressText, stepsText } from '../../views/text/repair-text.js'
import { dangerLines, nextStepLines, screenWidth } from '../../views/text/steps-text.js'
import { progressToJson, repairToJson } from '../json/repair-json.js'
import type { RepairCommandOptions, RepairGiven } from '../options/repair.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { watch } from '../process/watch.js'
import { type Connected, withCluster } from '../tasks/connected.js'
import { guidePortsOf } from '../tasks/guide-session.js'
import { seenFolder } from '../tasks/journals.js'
import { listRepairs } from '../tasks/list-repairs.js'
import { partitionsNamed } from '../tasks/named-partitions.js'
import { electForRepair, runForRepair } from '../tasks/run-repair-step.js'

export const repair: CommandHandler<RepairGiven> = (context, { logDir, ...given }) => {
  if (given.watch === true && given.run !== undefined) {
    throw new CliError(EXIT.usage, 'give either --watch or --run STEP')
  }
  if (logDir === undefined) {
    const alone = given.watch === true ? '--watch' : given.run !== undefined ? '--run' : given.method && '--method'
    if (alone) throw new CliError(EXIT.usage, `${alone} goes with one directory: give --log-dir PATH`)
    return listRepairs(context, given)
  }
  const options = { ...given, logDir: asReported(logDir) }
  const writtenOff = new Set(partitionsNamed(options.writeOff ?? [], '--write-off'))
  return withCluster(context, options, async (connected) => {
    if (options.watch === true) return watchReturn(context, connected, options, writtenOff)
    const found = await read(context, connected, options, writtenOff, null)
    const { reading } = found
    if (options.run === undefined) {
      show(context, connected, found, options)
      return reading.impact.noGoAhead !== null && reading.phase !== 'nothing' ? EXIT.failed : EXIT.done
    }
    noteBeforeRun(context, reading)
    return options.run === 'elect'
      ? electForRepair(context, connected, found, options)
      : runForRepair(context, connected, found, options.run, options, () =>
          read(context, connected, options, writtenOff, found.reading.progress),
        )
  })
}

/** Brokers name their directories as Java does: without a slash at the end, nor two in a row. */
function asReported(path: string): string {
  return path.replace(/\/+/g, '/').replace(/(?<=.)\/$/, '')
}

async function read(
  { output, interruption }: CommandContext,
  connected: Connected,
  options: RepairCommandOptions,
  writtenOff: ReadonlySet<string>,
  previous: ReturnProgress | null,
): Promise<Repair> {
  const { broker, logDir: path } = options
  const found = await interruption.whileReading(
    readRepairSteps(
      connected.cluster,
      { broker, path },
      {
        durationMs: connected.requestTimeoutMs,
        writtenOff,
        placements: nodeDirectoriesStore(seenFolder()),
        records: nodeRunRecords(seenFolder()),
        method: options.method ?? null,
        ports: guidePortsOf(connected),
        ...(previous === null ? {} : { previous }),
      },
    ),
  )
  const { reading } = found
  if (previous === null) {
    // A broker that is down is part of what is shown.
    noteProblems(
      output,
      reading.snapshot.problems.filter(({ code }) => code !== 'brokerDown'),
    )
    for (const problem of reading.problems) output.note(`warning: ${problem}`)
  }
  return found
}

function show(
  { output }: CommandContext,
  { name, readOnly, repairCommands, connection }: Connected,
  found: Repair,
  options: RepairCommandOptions,
): void {
  const { reading, taken, steps, runs } = found
  const { phase } = reading
  const nothing = phase === 'nothing' ? nothingText(reading) : null
  if (output.json) {
    if (nothing !== null) output.note(nothing)
    output.document({ repair: repairToJson(reading, taken, steps, runs) })
    return
  }
  const shown = { width: output.columns, all: options.all === true }
  output.text([
    clusterHeading(reading.snapshot, name, readOnly),
    ...diagnosisText(reading, shown),
    ...(nothing === null ? stepsText(steps, { taken, reading }, runs, options, repairCommands, shown) : [nothing]),
    ...nextStepLines(reading.guide, connection, output.columns),
  ])
}

/** Anyone who runs a step sees the danger first. */
function noteBeforeRun({ output }: CommandContext, { guide }: RepairReading): void {
  for (const line of dangerLines(guide, screenWidth(output.columns))) output.note(line)
}

/** The way back as plain lines, when they say something new; one document a line as JSON. Ends when all is in sync. */
function watchReturn(
  context: CommandContext,
  connected: Connected,
  options: RepairCommandOptions,
  writtenOff: ReadonlySet<string>,
): Promise<number> {
  const { output } = context
  let previous: ReturnProgress | null = null
  let shown = ''
  return watch(context, async () => {
    const found = await readAgain(context, connected, options, writtenOff, previous)
    if (found === null) return null
    const { reading } = found
    const ended = reading.phase === 'nothing' || reading.phase === 'wiped'
    if (output.json) {
      const { phase, broker, path, wiped } = reading
      output.document({ broker, logDir: path, phase, progress: progressToJson(reading.progress), wiped })
    } else {
      const all = options.all === true
      const lines = [
        ...(reading.phase === 'emptyBack' ? nextStepLines(reading.guide, connected.connection, output.columns) : []),
        ...progressText(reading.progress, { all }),
      ]
      const block = JSON.stringify(lines)
      if (previous === null) output.text([clusterHeading(reading.snapshot, connected.name, connected.readOnly)])
      if (block !== shown) output.text(lines)
      shown = block
      if (reading.phase === 'wiped') output.text(diagnosisText(reading, { width: output.columns, all }))
      if (reading.phase === 'nothing') output.text([nothingText(reading)])
    }
    previous = reading.progress
    if (!ended && !output.closed) return null
    const whole = reading.phase !== 'wiped' && writtenOffIn(reading.progress).length === 0
    return whole ? EXIT.done : EXIT.failed
  })
}

/** Null: not read this time. A watch outlives a cluster that is away for a while; what was never right ends it. */
async function readAgain(
  context: CommandContext,
  connected: Connected,
  options: RepairCommandOptions,
  writtenOff: ReadonlySet<string>,
  previous: ReturnProgress | null,
): Promise<Repair | null> {
  try {
    return await read(context, connected, options, writtenOff, previous)
  } catch (error) {
    if (previous === null || context.interruption.exit !== null) throw error
    context.output.note(`not read: ${messageOf(error)}`)
    return null
  }
}
