import { resolve } from 'node:path'
import type { Assessment } from '../../../assessment/assessment.js'
import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import type { RecoveryOptions } from '../../../incident/state/progress.js'
import { errorText } from '../../../lib/text/error-text.js'
import { roomForSave } from '../../../salvage/folder/room.js'
import type { DryRunPreview, Operator, OptionsReply } from '../ports/operator.js'
import { type DrivePorts, salvageFolderOf } from '../ports/performing.js'

/** Lets the operator choose the topics to replay and the folder for saves, and asks again after a reply that is unusable. */
export async function chooseOptions(
  operator: Operator,
  preview: DryRunPreview,
  ports: IncidentStores & Pick<DrivePorts, 'folders'>,
): Promise<void> {
  const { assessment } = preview.dryRun
  const topicsNotReplayed = assessment.incident.progress.options?.topicsNotReplayed ?? []
  let current: OptionsReply = { salvageFolder: salvageFolderOf(assessment, ports), topicsNotReplayed }
  let problem: string | null = null
  do {
    const reply: OptionsReply | null | undefined = await operator.askOptions?.({ preview, current, problem })
    if (!reply) return
    current = { ...reply, salvageFolder: resolve(reply.salvageFolder) }
    const added: readonly string[] = reply.topicsNotReplayed.filter((topic) => !topicsNotReplayed.includes(topic))
    problem = unknownTopicText(assessment, added) ?? (await folderProblem(reply.salvageFolder))
  } while (problem !== null)
  await recordOptions(assessment, current, ports)
}

export async function recordOptions(
  { reading }: Assessment,
  options: RecoveryOptions,
  stores: IncidentStores,
): Promise<void> {
  await record(stores, reading.snapshot.clusterId, { type: 'optionsChosen', options, at: reading.snapshot.readAt })
}

/**
 * Reports a topic that is excluded from the replay but does not exist. After a typing mistake, the topic that was meant
 * would be replayed. Returns null if all topics exist, or if no broker can list them.
 */
export function unknownTopicText({ reading }: Assessment, topics: readonly string[]): string | null {
  const unknown = topics.find((name) => !reading.snapshot.partitions.some(({ topic }) => topic === name))
  return unknown === undefined || !reading.isLive ? null : `This cluster has no topic "${unknown}". Check its spelling.`
}

async function folderProblem(folder: string): Promise<string | null> {
  if (folder.startsWith('~')) return `No shell expands the ~ of ${folder} here. Give the whole path.`
  return roomForSave(resolve(folder)).then(
    () => null,
    (error: unknown) => `Records cannot be saved in ${folder} (${errorText(error)}). Give another folder.`,
  )
}
