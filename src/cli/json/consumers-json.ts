import type { ConsumerImpact } from '../../recovery/consumers/impact.js'
import { resetCommand, type ShareGroupImpact } from '../../recovery/consumers/share-group-impact.js'
import type { ToolConnection } from '../../recovery/tool-connection.js'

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
