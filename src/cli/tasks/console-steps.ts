import type { DemoHands, StepTools } from '../../console/model/services.js'
import type { Connected } from './connected.js'
import { accountIn } from './read-account.js'

/** What the console needs of this machine's folders, and of a demo. */
export function stepToolsFor(
  { recordFolder }: Connected,
  folders: StepTools['folders'],
  demo: DemoHands | null = null,
): StepTools {
  return {
    folders,
    demo,
    account: (clusterId, progress) => accountIn({ reports: folders.reports, seen: recordFolder }, clusterId, progress),
  }
}
