import { INTERNAL_TOPICS } from '../kafka/cluster/snapshot.js'
import { connectingWords, type ToolConnection } from '../kafka/cluster/tool-connection.js'
import { bytesText } from '../lib/text/bytes.js'
import { counted } from '../lib/text/wording.js'
import type { SalvageReport } from '../salvage/events.js'
import { salvageTotals } from '../salvage/report.js'
import type { DiskTopic } from '../salvage/whole-disks/disk-topics.js'
import type { WholeLogs } from '../salvage/whole-disks/whole-logs.js'
import type { ConnectionOptions } from './command-line.js'
import { type Document, sentences } from './document.js'
import { namesText, type Remark } from './grouping.js'
import { nextCommand, programOn } from './program.js'

/** What a replay into a new cluster cannot bring back. */
export const NOT_CARRIED_OVER =
  'Offsets and consumer positions do not carry over: the records get new offsets, and every group starts without a position.'

/** The last line of `status` for a cluster without a partition. */
export const NO_TOPICS =
  'This cluster has no topics, or none that this user may see. If its metadata was lost and the old disks are whole, start no broker on them. Save their records with: kafka-recovery salvage take --log-dir DIR --output FOLDER'

/** Reports the records that were saved from whole disks, and the commands that replay them into a new cluster. */
export function wholeDisksReport(
  taken: SalvageReport,
  { notFound, diverged }: WholeLogs,
  topics: readonly DiskTopic[],
  problems: readonly Remark[],
  { connection, tools, all }: { connection: ConnectionOptions; tools: ToolConnection; all: boolean },
): Document {
  const { records, bytes } = salvageTotals(taken)
  const amount = `${counted(records, 'record')} (${bytesText(bytes)}) of ${counted(taken.partitions.length, 'partition')}`
  const tails = counted(
    diverged.reduce((sum, { offsets }) => sum + offsets, 0),
    'offset',
  )
  const replayed = topics.filter(({ topic }) => !INTERNAL_TOPICS.has(topic))
  const saved = [
    ...sentences([`Saved ${amount} in ${taken.folder}.`]),
    ...sentences(
      [
        problems.length === 0
          ? null
          : `NOT COMPLETE: ${counted(problems.length, 'problem')}, named above. Keep the disks.`,
        notFound.length === 0 ? null : `Not on these disks: ${namesText(notFound, all)}. Add --log-dir for the others.`,
        diverged.length === 0
          ? null
          : `Not saved: ${tails} where a replica diverges from the best log of ${namesText(diverged, all)} (--json names the brokers). To keep them, save that disk alone to another folder.`,
      ],
      'warning',
    ),
  ]
  if (bytes === 0 || replayed.length === 0) return saved
  return [
    ...saved,
    ...sentences([
      'If the cluster still has its topics, go on with recover. The rest applies only if its metadata is lost.',
      NOT_CARRIED_OVER,
      "The replay leaves out aborted and unfinished transactions, and Kafka's internal topics.",
      'Topic settings were lost with the metadata. Check each partition count, and add --replication-factor and your own settings. Keep retention.ms=-1 until the records are consumed: they keep their old times.',
      'next: create the topics in the new cluster:',
    ]),
    ...replayed.map((topic) => ({ command: createCommand(topic, tools) })),
    ...nextCommand(
      'replay the records (it asks first)',
      programOn(connection)(['salvage', 'produce', taken.folder, '--new-cluster']),
    ),
  ]
}

function createCommand({ topic, partitions, isCompacted }: DiskTopic, tools: ToolConnection): string[] {
  return [
    ...['kafka-topics.sh', ...connectingWords(tools), '--create', `--topic=${topic}`],
    ...['--partitions', String(partitions), '--config', 'retention.ms=-1'],
    ...(isCompacted ? ['--config', 'cleanup.policy=compact'] : []),
  ]
}
