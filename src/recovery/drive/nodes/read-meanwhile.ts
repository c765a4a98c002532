import type { Disks } from '../../../hosts/disks.js'
import type { ChangeContext } from '../../../hosts/supervisor.js'
import { needsRemedyBeforeStart } from '../../../incident/state/start-faults.js'
import type { Clock } from '../../../lib/clock.js'
import { errorText } from '../../../lib/text/error-text.js'
import { faultsWithoutCluster } from '../inspection/examine.js'
import { faultsFoundText } from '../inspection/look.js'

/**
 * Wraps the wait for a hold, which is a stop that the node's supervisor cannot undo. If the node's disks are readable
 * before the hold is in effect, the wait also reports their faults.
 *
 * The operator can then prepare a fix during a wait of minutes. The node may still restart and change its files, so
 * nothing is recorded, and the steps read the disks again once it is held. The read never prolongs the wait.
 */
export function readingMeanwhile(
  waitFor: ChangeContext['waitFor'],
  disks: Disks,
  clock: Clock,
): ChangeContext['waitFor'] {
  return (check) => {
    const ended = new AbortController()
    let finding: string | null = null
    return waitFor(async () => {
      const pending = await check()
      const node = pending?.readableNode
      if (node !== undefined && finding === null) {
        finding = ''
        void faultsWithoutCluster(node, disks, { clock, stop: ended.signal })
          .then((faults) => faultsFoundText(faults.filter(needsRemedyBeforeStart)))
          .catch((error: unknown) => `cannot be read yet: ${errorText(error)}`)
          .then((text) => {
            finding = `Node ${node} is not held yet, so its files may still change. Its disks ${text}`
          })
      }
      return pending !== null && finding ? { ...pending, text: `${pending.text} ${finding}` } : pending
    }).finally(() => ended.abort())
  }
}
