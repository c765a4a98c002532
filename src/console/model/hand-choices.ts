import type { DraftEntry } from '../../assessment/drafts/draft.js'
import type { Step } from '../../assessment/steps/step.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { counted } from '../../lib/text/wording.js'
import type { ConsoleData } from './console-data.js'

/** The choices made by hand that an elect step would go against: another leader, or no election. */
export function choicesAgainst(step: Step | undefined, { draft }: ConsoleData): DraftEntry[] {
  if (step?.action.kind !== 'elect' || draft === null || draft.entries.size === 0) return []
  return step.action.leaders.flatMap((advised) => {
    const entry = draft.entries.get(partitionName(advised))
    if (entry === undefined) return []
    const { choice } = entry
    const differs =
      choice.kind === 'leader' ? choice.planned.designatedLeader !== advised.leader : choice.kind === 'takenOut'
    return differs ? [entry] : []
  })
}

/** What the step's panel says of such choices. Empty: there are none. */
export function choicesText([first, ...others]: readonly DraftEntry[]): string {
  if (first === undefined) return ''
  const { choice } = first
  const name = partitionName(first)
  const chosen =
    choice.kind === 'takenOut'
      ? `You took ${name} out of the election`
      : `You chose broker ${choice.planned.designatedLeader} for ${name}`
  const more = others.length === 0 ? '' : `, and made ${counted(others.length, 'more choice')}`
  const them = others.length === 0 ? 'your choice' : 'your choices'
  return `${chosen}${more}. Enter opens the plan with ${them} instead of this step. Press = to undo ${them}.`
}
