import type { ConsumerImpact } from '../../assessment/consumers/impact.js'
import { resetCommand, type ShareGroupImpact } from '../../assessment/consumers/impact.js'
import type { ToolConnection } from '../../kafka/cluster/tool-connection.js'

interface ConsumersJson extends ConsumerImpact {
  readonly shareGroups: readonly (ShareGroupImpact & { readonly resetCommand: string | null })[]
}

/** `resetCommand` is null while a group's start offset is unknown. */
export function withResetCommands(impact: ConsumerImpact, tools: ToolConnection): ConsumersJson {
  const shareGroups = impact.shareGroups.map((group) => ({
    ...group,
    resetCommand: group.resetTo === null ? null : resetCommand(group, tools),
  }))
  return { ...impact, shareGroups }
}
