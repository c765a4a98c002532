import type { RecordsToSave } from '../../../assessment/steps/step.js'
import { endOfServed } from '../../../incident/ledger/deletions.js'
import { RequestFailedError } from '../../../kafka/cluster/cluster.js'
import type { PartitionOffset } from '../../../kafka/cluster/consumers.js'
import { byPartition, findPartition } from '../../../kafka/cluster/partition-map.js'
import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../../kafka/cluster/replica-log.js'
import { groupByTopic, partitionName } from '../../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../../kafka/replication/loss.js'
import { within } from '../../../kafka/replication/ranges.js'
import { addTo } from '../../../lib/groups.js'
import { shareText } from '../../../lib/text/wording.js'
import type { StepOutcome } from '../ports/operator.js'
import type { ConfirmedStepPorts, StepJob } from '../ports/performing.js'
import { saveBeforeRemoving } from './perform-save.js'

const WITHOUT_SAVE = 'To delete them without a copy, use kafka-delete-records.sh'
const ABOUT_COPY =
  'If the deleted records were meant to go, remove their salvage. Otherwise "salvage produce FOLDER --include-deleted" replays them.'

/** A deletion that was checked against the leader's present `log`. */
interface Deletion extends PartitionOffset {
  readonly evidence: PartitionEvidence
  readonly log: ReplicaLog
}

/**
 * Repeats a DeleteRecords that an outage has undone, as when the new leader was down during the deletion and serves the
 * records again. Each leader's log is read first, since another election may have put other records at these offsets.
 * Only the log start that a leader reports afterwards counts as success.
 *
 * The records are saved first, because they may be the only copy, and no log start proves that someone meant to delete
 * them. Example: an operator removes the old segments of a leader with a full disk. Its followers adopt its log start
 * exactly as after DeleteRecords, and only a replica that was down keeps the records.
 */
export async function performDeletion(job: StepJob<'repeatDeletion'>, ports: ConfirmedStepPorts): Promise<StepOutcome> {
  const { action } = job
  const { reading, incident } = job.assessment
  const { cluster, clock, stop, requestTimeoutMs: durationMs } = ports
  const states = action.deletions.flatMap((one) => findPartition(reading.snapshot.partitions, one) ?? [])
  const evidences = await cluster.readReplicaLogs(states, { durationMs, history: true })
  const logs = byPartition(evidences)
  const problems = new Map<string, string>()
  const checked: Deletion[] = []
  for (const { topic, partition, offset } of action.deletions) {
    const name = partitionName({ topic, partition })
    const evidence = logs.get({ topic, partition })
    const log = reportedLog(evidence?.replicas.find(({ broker }) => broker === evidence.state.leader))
    const known = findPartition(incident.progress.partitions, { topic, partition })?.deletionEvidence
    if (evidence === undefined || log === undefined) problems.set(name, 'its leader did not report its log')
    else if ((endOfServed(log, known?.[action.isProven ? 'proven' : 'likely']) ?? 0) < offset)
      problems.set(name, 'its leader has other records than the deleted ones now')
    else checked.push({ topic, partition, offset, evidence, log })
  }
  const records = await recordsWithinRetention(checked, ports)
  const save = records.length === 0 ? null : await saveBeforeRemoving(job, records, evidences, ports)
  const unsaved = new Set(save?.isDone === false ? records.map(partitionName) : [])
  // A save can take long, so read the leaders again after one.
  const now = save === null ? evidences.map(({ state }) => state) : (await cluster.readPartitions(states)).found
  const epochs = new Map(now.map((state) => [partitionName(state), state.leaderEpoch]))
  const byLeader = new Map<number, PartitionOffset[]>()
  for (const { topic, partition, offset, evidence, log } of checked) {
    const name = partitionName({ topic, partition })
    if (unsaved.has(name)) problems.set(name, `its records below offset ${offset} are not all saved. ${WITHOUT_SAVE}`)
    else if (epochs.get(name) !== evidence.state.leaderEpoch) problems.set(name, 'its leader has changed meanwhile')
    else addTo(byLeader, log.broker, { topic, partition, offset })
  }
  for (const [leader, deletions] of byLeader) {
    if (stop.aborted) break
    try {
      for (const answer of await cluster.deleteRecords(leader, deletions, durationMs)) {
        if (answer.code === 0) continue
        const isDenied = answer.name === 'TOPIC_AUTHORIZATION_FAILED'
        const problem = isDenied
          ? 'this user needs the permission Delete on the topic'
          : `its leader answered ${answer.name}`
        problems.set(partitionName(answer), problem)
      }
    } catch (error) {
      if (!(error instanceof RequestFailedError)) throw error
      for (const deletion of deletions) problems.set(partitionName(deletion), error.message)
    }
  }
  const starts = await cluster.leaderStarts(states, durationMs)
  const isDone = (one: PartitionOffset): boolean => (starts.get(one)?.offset ?? 0) >= one.offset
  const partitions = action.deletions.filter(isDone)
  const notes = action.deletions
    .filter((one) => !isDone(one))
    .map(partitionName)
    .map((name) => `${name}: ${problems.get(name) ?? 'its leader does not report the new log start'}`)
  return {
    isDone: notes.length === 0,
    text: `${save === null ? '' : `${save.text} `}Repeated the deletion in ${shareText(partitions.length, action.deletions.length, 'partition')}.`,
    notes: save !== null && partitions.length > 0 ? [ABOUT_COPY, ...notes] : notes,
    events: [{ type: 'deletedAgain', partitions, at: clock.now() }],
  }
}

/**
 * The records to save before these deletions. Those that retention would delete anyway are left out. Each replica
 * applies retention by itself, so log starts often differ by whole segments that the leader is about to delete.
 */
async function recordsWithinRetention(
  deletions: readonly Deletion[],
  { cluster, clock, requestTimeoutMs }: ConfirmedStepPorts,
): Promise<RecordsToSave[]> {
  const byTopic = groupByTopic(deletions)
  const limits = await cluster.records.topicLimits([...byTopic.keys()])
  const records: RecordsToSave[] = []
  for (const [topic, ofTopic] of byTopic) {
    const own = limits.get(topic)
    const { retentionMs = null, retentionBytes = null } = own?.deletesByTime ? own : {}
    const since = retentionMs === null ? undefined : new Date(Math.max(0, clock.now().getTime() - retentionMs))
    const states = ofTopic.map(({ evidence }) => evidence.state)
    const kept = since && (await cluster.leaderStarts(states, requestTimeoutMs, since))
    for (const { partition, offset, evidence, log } of ofTopic) {
      // If a replica without these records already reaches retention.bytes, retention would delete them too.
      const isFullWithout = (other: ReplicaLog | undefined): boolean =>
        other?.sizeBytes != null &&
        retentionBytes !== null &&
        other.logStartOffset >= offset &&
        other.sizeBytes >= retentionBytes
      if (evidence.replicas.map(reportedLog).some(isFullWithout)) continue
      // Kafka finds no recent record in a log without timestamps either, so that does not show that all have expired.
      const firstKept = kept?.get({ topic, partition })?.offset ?? 0
      const ranges = within(rangesOf(log), Number.isFinite(firstKept) ? firstKept : 0, offset)
      if (ranges.length > 0) records.push({ topic, partition, replicas: [{ broker: log.broker, ranges }] })
    }
  }
  return records
}
