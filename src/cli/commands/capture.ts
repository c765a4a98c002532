import { checkNewFile, writeNewFile } from '../../lib/files/new-file.js'
import { brokerList, counted } from '../../lib/text/wording.js'
import { anonymized } from '../../recovery/capture/anonymize.js'
import { captureCluster } from '../../recovery/capture/scenario-of.js'
import { scenarioText } from '../../recovery/capture/scenario-text.js'
import type { Scenario } from '../../simulator/scenario.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { nextLines } from '../../views/command-line.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { noteProblems } from '../process/notes.js'
import { withCluster } from '../tasks/connected.js'
import { startProgress } from '../tasks/progress.js'

export interface CaptureCommandOptions extends ConnectionOptions, JsonOption {
  readonly recoveryDurationMs: number
  readonly anonymize?: boolean
}

/** Saves the cluster's current state as a scenario file, which contains no records and no host names. */
export const capture: CommandHandler<CaptureCommandOptions> = async (context, options, [file = '']) => {
  const { output, interruption } = context
  await checkNewFile(file)
  return withCluster(context, options, async ({ cluster }) => {
    const progress = startProgress(output)
    const { scenario: real, snapshot } = await interruption
      .whileReading(
        captureCluster(cluster, { durationMs: options.recoveryDurationMs, onProgress: progress.readingLogs }),
      )
      .finally(progress.stop)
    noteProblems(output, snapshot.problems)
    const scenario = options.anonymize === true ? anonymized(real) : real
    await writeNewFile(file, scenarioText(scenario))
    const summary = summaryOf(scenario)
    if (output.json) output.document({ file, ...summary })
    else {
      const { brokers, topics, partitions, logsNotRead } = summary
      const unread = Object.keys(logsNotRead).map(Number)
      output.text([
        `written: ${file}: ${counted(partitions, 'partition')} of ${counted(topics, 'topic')} on ${counted(brokers, 'broker')}, without records`,
        ...(unread.length === 0
          ? []
          : [`logs of ${brokerList(unread)} were not read: the file says so, partition by partition`]),
        ...nextLines({}, { why: 'open it in the simulator', words: ['demo', '--scenario', file] }, output.columns),
      ])
    }
    return EXIT.done
  })
}

/** The JSON output of `capture` (docs/reference/json.md). */
function summaryOf({ clusterId, brokers, topics }: Scenario) {
  const logsNotRead: Record<string, number> = {}
  let count = 0
  for (const { partitions = [] } of topics) {
    count += partitions.length
    for (const { notRead = {} } of partitions) {
      for (const broker of Object.keys(notRead)) logsNotRead[broker] = (logsNotRead[broker] ?? 0) + 1
    }
  }
  return { clusterId, brokers: brokers.length, topics: topics.length, partitions: count, logsNotRead }
}
