import type { ShareOffset } from '../../kafka/cluster/consumers.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { connectingWords, type ToolConnection } from '../../kafka/cluster/tool-connection.js'
import { commandText } from '../../lib/text/command-text.js'

/** A share group that is, or may be, past the end of the elected log. Unlike a consumer group, it never goes back. */
export interface ShareGroupImpact extends ShareOffset {
  /** End of the elected log, where new records begin. */
  readonly logEndOffset: number
  /** Never above `startOffset`: records from there on may be unacknowledged. Null: the start offset is unknown. */
  readonly resetTo: number | null
  /** New offsets that the group skips unless it is reset; null: its offset is unknown. */
  readonly skips: number | null
}

/** Null: the group is not past the end of the elected log. */
export function shareGroupImpact(position: ShareOffset, logEndOffset: number): ShareGroupImpact | null {
  const { offset, startOffset } = position
  const skips = offset === null ? null : offset - logEndOffset
  const resetTo = startOffset === null ? null : Math.min(startOffset, logEndOffset)
  return skips !== null && skips <= 0 ? null : { ...position, logEndOffset, resetTo, skips }
}

/** An offset read before the election wins: running consumers may have moved on in the new log since. */
export function earliestKnownOffsets(before: readonly ShareOffset[], after: readonly ShareOffset[]): ShareOffset[] {
  const positions = new Map<string, ShareOffset>()
  for (const position of [...before, ...after]) {
    const key = `${partitionName(position)} ${position.group}`
    if (positions.get(key)?.offset == null) positions.set(key, position)
  }
  return [...positions.values()]
}

/** Has a placeholder while the target is unknown: a guess could move the group forward, past unread records. */
export function resetCommand({ group, topic, partition, resetTo }: ShareGroupImpact, tools: ToolConnection): string {
  const target = ['--topic', `${topic}:${partition}`, '--to-offset', String(resetTo ?? 'OFFSET')]
  return shareGroupsCommand(group, ['--reset-offsets', ...target, '--execute'], tools)
}

export function describeCommand({ group }: ShareGroupImpact, tools: ToolConnection): string {
  return shareGroupsCommand(group, ['--describe'], tools)
}

function shareGroupsCommand(group: string, action: readonly string[], tools: ToolConnection): string {
  return commandText(['kafka-share-groups.sh', ...connectingWords(tools), '--group', group, ...action])
}
