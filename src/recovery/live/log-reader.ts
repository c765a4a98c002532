import type { Capabilities, Cluster, LogReadProgress } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { errorText } from '../../lib/text/error-text.js'
import { findOvertaken, proofOfWipe } from './overtaken-logs.js'

export interface LogsRead {
  /** Of each partition asked for, in that order; undefined: not reported, or overtaken. Null: the whole read failed. */
  readonly evidences: readonly (PartitionEvidence | undefined)[] | null
  /** By partitionName; null: not reported. */
  readonly reassigning: ReadonlySet<string> | null
  /** Null: not asked for, or not reported. */
  readonly capabilities: Capabilities | null
  /** One line each. */
  readonly problems: readonly string[]
}

/**
 * The logs of these partitions, with all that planning them needs besides. Never rejects: what was not reported is named, and the rest is
 * there. That reassignments are not reported is no reason to show nothing: they are looked up again before anything is sent.
 */
export async function readLogs(
  cluster: Pick<Cluster, 'readReplicaLogs' | 'readPartitions' | 'reassignments' | 'capabilities'>,
  partitions: readonly PartitionState[],
  options: {
    readonly durationMs: number
    readonly capabilities: boolean
    /** What is known of them: what is found as it was is the same object, and takes no memory twice. */
    readonly expected: readonly PartitionEvidence[]
    readonly onProgress: (progress: LogReadProgress) => void
  },
): Promise<LogsRead> {
  const problems: string[] = []
  const orProblem = async <T>(what: string, read: Promise<T>): Promise<T | null> => {
    try {
      return await read
    } catch (error) {
      problems.push(`${what}: ${errorText(error)}`)
      return null
    }
  }
  const { durationMs, expected, onProgress } = options
  const none = partitions.length === 0
  const [evidences, reassigning, capabilities] = await Promise.all([
    none
      ? []
      : orProblem(
          'replica logs',
          cluster.readReplicaLogs(partitions, { durationMs, history: true, expected, onProgress }),
        ),
    none ? new Set<string>() : orProblem('reassignments in progress', cluster.reassignments(partitions)),
    options.capabilities ? orProblem('what the brokers offer', cluster.capabilities()) : null,
  ])
  if (evidences === null) return { evidences, reassigning, capabilities, problems }
  const { overtaken } = await findOvertaken(cluster, evidences)
  const valid = evidences.flatMap((evidence) => {
    const now = overtaken.get(evidence)
    return now === undefined ? evidence : (proofOfWipe(evidence, now) ?? [])
  })
  return { evidences: inOrder(partitions, valid), reassigning, capabilities, problems }
}

/** The port promises no order. */
function inOrder(
  partitions: readonly PartitionState[],
  evidences: readonly PartitionEvidence[],
): readonly (PartitionEvidence | undefined)[] {
  const ordered = partitions.every((state, index) => {
    const reported = evidences[index]?.state
    return reported?.topic === state.topic && reported.partition === state.partition
  })
  if (ordered) return evidences
  const byName = new Map(evidences.map((evidence) => [partitionName(evidence.state), evidence]))
  return partitions.map((state) => byName.get(partitionName(state)))
}
