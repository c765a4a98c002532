import { rankedEvidenceOf } from '../../assessment/assessment.js'
import { historyOf } from '../../assessment/comparison/replica-history.js'
import { selectPartitions } from '../../assessment/plan/select-partitions.js'
import { rankReplicas } from '../../kafka/replication/rank.js'
import { systemClock } from '../../lib/clock.js'
import { lastRecordTimes } from '../../recovery/read/last-record-time.js'
import { compareRecords } from '../../salvage/compare/diverging-records.js'
import { closingLines } from '../../views/advice-text.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { isSpoken } from '../../views/lines.js'
import { skipRemark } from '../../views/plan.js'
import { divergingRecordsView } from '../../views/records-text.js'
import { documentText } from '../../views/render.js'
import { listedPartitions, replicasText } from '../../views/replicas-text.js'
import { replicasToJson } from '../json/replicas-json.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { SelectionOptions } from '../options/recovery.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { noteProblems, noteReported } from '../process/notes.js'
import { withCluster } from '../tasks/connected.js'
import { assessmentFor } from '../tasks/incident-ports.js'
import { startProgress } from '../tasks/progress.js'
import { givenSelection, noteAmbiguousNames, selectionIn } from '../tasks/selection.js'
import { noteDanger } from '../tasks/steps-around.js'

export interface ReplicasOptions extends ConnectionOptions, JsonOption, AllOption, SelectionOptions {
  readonly recoveryDurationMs: number
  /** How many of each replica's first and last records to show after the point where the logs diverge. */
  readonly records?: number
  /** Whether to show the timestamp of each replica's last record. */
  readonly times?: boolean
}

export const replicas: CommandHandler<ReplicasOptions> = async (context, options, args) => {
  const { output } = context
  const given = await givenSelection(context, options, args)
  return withCluster(context, options, async (connected) => {
    const selection = await selectionIn(context, connected, given)
    const { cluster, name, readOnly, requestTimeoutMs } = connected
    const progress = startProgress(output)
    const assessment = await context.interruption
      .whileReading(
        assessmentFor(connected, {
          durationMs: options.recoveryDurationMs,
          alsoRead: (read) => selectPartitions(selection, read).found,
          onProgress: progress.readingLogs,
        }),
      )
      .finally(progress.stop)
    const { snapshot, planning } = assessment.reading
    noteProblems(output, snapshot.problems)
    noteAmbiguousNames(context, given, snapshot)
    const selected = selectPartitions(selection, snapshot)
    const known = selected.found.flatMap((state) => rankedEvidenceOf(assessment, state) ?? [])
    const partitions = known.map((evidence) => ({
      evidence,
      ranking: rankReplicas(evidence, planning).replicas,
      history: historyOf(snapshot, evidence.state),
    }))
    if (output.json) noteDanger(output, connected, assessment)
    const missing = selected.missing.map(skipRemark)
    noteReported(output, missing, options.all === true)
    const seen =
      options.records === undefined
        ? null
        : await context.interruption.whileReading(
            compareRecords(cluster, known, {
              records: options.records,
              clock: systemClock,
              timeoutMs: requestTimeoutMs,
            }),
          )
    const all = options.all === true || output.json
    const times =
      options.times === true
        ? await context.interruption.whileReading(
            lastRecordTimes(
              cluster,
              // Ask only for the listed partitions, because this makes the brokers read their disks.
              listedPartitions(known, all).map(({ state }) => ({
                state,
                brokers: state.replicas,
              })),
            ),
          )
        : null
    if (output.json) output.document(replicasToJson(partitions, seen, times))
    else {
      output.text([
        clusterHeading(snapshot, name, readOnly),
        ...(partitions.length === 0
          ? [selection.kind === 'allOffline' ? 'no offline partition' : 'no partition was found']
          : replicasText(assessment, known, {
              width: output.columns,
              all,
              times: times ?? undefined,
              isSpoken: isSpoken(process.env),
            })),
        ...documentText((seen ?? []).flatMap(divergingRecordsView), { width: output.columns, all: true }),
        ...closingLines(assessment, connected.connection, output.columns),
      ])
    }
    const noneRead =
      partitions.length > 0 &&
      partitions.every(({ evidence }) => evidence.replicas.every(({ kind }) => kind !== 'read'))
    return selected.missing.length === 0 && !noneRead ? EXIT.done : EXIT.failed
  })
}
