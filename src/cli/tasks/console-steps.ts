import type { DemoHands, StepTools } from '../../console/model/services.js'
import { previewOfCopy } from '../../recovery/drive/perform-copy.js'
import { plannedText } from '../../views/text/produce-text.js'
import { previewLines } from '../../views/text/step-preview.js'
import { hostAdvice, labelled } from '../../views/text/steps-text.js'
import type { Connected } from './connected.js'
import { hostCommandOf } from './host-command.js'
import { accountIn } from './read-account.js'

/** A question can be scrolled, so its preview lists up to this many partitions. */
const LISTED = 2_000

/** The previews and host commands of `recover`, for the console's Recovery screen. */
export function stepToolsFor(
  connected: Connected,
  folders: StepTools['folders'],
  demo: DemoHands | null = null,
): StepTools {
  return {
    folders,
    demo,
    hostAdvice,
    account: (clusterId, progress) =>
      accountIn({ reports: folders.reports, seen: connected.recordFolder }, clusterId, progress),
    hostCommand: (step, guide) => hostCommandOf(step, guide, { ...connected, connect: async () => connected }),
    async preview(step, guide, width, replay) {
      const all = step.partitions.length <= LISTED
      const copying = await previewOfCopy(guide, step, folders.salvages)
      const lines = [
        ...previewLines(step, guide, { width, all }),
        ...copying.flatMap((line) => labelled('', line, 2, width)),
      ]
      if (replay === undefined) return lines
      return [...plannedText(replay, { all }).flatMap((line) => labelled('', line, 2, width)), ...lines]
    },
  }
}
