import { endOfServed } from '../../../incident/ledger/deletions.js'
import { RequestFailedError } from '../../../kafka/cluster/cluster.js'
import type { PartitionOffset } from '../../../kafka/cluster/consumers.js'
import { byPartition, findPartition } from '../../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { addTo } from '../../../lib/groups.js'
import { shareText } from '../../../lib/text/wording.js'
import type { StepOutcome } from '../ports/operator.js'
import type { ConfirmedStepPorts, StepJob } from '../ports/performing.js'

/**
 * Raises the log starts as the preview showed. Each leader's log is read first, since another election may have put
 * other records at these offsets. Only the log start that a leader reports afterwards counts as success.
 */
export async function performDeletion(
  { assessment: { reading, incident }, action }: StepJob<'repeatDeletion'>,
  { cluster, clock, stop, requestTimeoutMs: durationMs }: ConfirmedStepPorts,
): Promise<StepOutcome> {
  const states = action.deletions.flatMap((one) => findPartition(reading.snapshot.partitions, one) ?? [])
  const logs = byPartition(await cluster.readReplicaLogs(states, { durationMs, history: true, placements: false }))
  const problems = new Map<string, string>()
  const byLeader = new Map<number, PartitionOffset[]>()
  for (const deletion of action.deletions) {
    const evidence = logs.get(deletion)
    const log = reportedLog(evidence?.replicas.find(({ broker }) => broker === evidence.state.leader))
    const known = findPartition(incident.progress.partitions, deletion)?.deletionEvidence
    if (log === undefined) problems.set(partitionName(deletion), 'its leader did not report its log')
    else if ((endOfServed(log, known?.[action.isProven ? 'proven' : 'likely']) ?? 0) < deletion.offset)
      problems.set(partitionName(deletion), 'its leader has other records than the deleted ones now')
    else addTo(byLeader, log.broker, deletion)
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
    text: `Repeated the deletion in ${shareText(partitions.length, action.deletions.length, 'partition')}.`,
    notes,
    events: [{ type: 'deletedAgain', partitions, at: clock.now() }],
  }
}
