import type { Assessment } from '../../../assessment/assessment.js'
import { partitionsText } from '../../../assessment/steps/words.js'
import type { DiskLog } from '../../../incident/state/event.js'
import { EPOCHS_OF_A_LEADERSHIP } from '../../../incident/updates/observe-brokers.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { sameEpochs } from '../../../kafka/cluster/same-reads.js'
import { lastLeader } from '../../../kafka/cluster/snapshot.js'
import type { StepOutcome } from '../ports/operator.js'

/**
 * Refuses a path on this machine that seems to hold a copy from before the broker's last run. Null if it does not.
 *
 * Example: a copy of the disk of broker 3 is read with 1,200 records. The broker then leads again, takes 300 more, and dies.
 * The old copy still shows 1,200, and an election by it would lose the rest. The disk itself looks the same if nothing
 * was written, and only the operator knows which it is. So the path counts once they have declared it again.
 */
export function refusalOfOldCopy(
  { incident }: Assessment,
  broker: number,
  logs: readonly DiskLog[],
  at: Date,
): StepOutcome | null {
  const { partitions, timeline } = incident.progress
  const unchanged = logs.flatMap(({ state, log }) => {
    const seen = findPartition(partitions, state)?.logs.find((one) => one.log.broker === broker)
    // A log that was read on a disk has no directory once that reading has expired.
    if (log === null || seen?.source !== 'broker' || seen.log.logDir !== null) return []
    const hasLed = state.leader === null && lastLeader(state) === broker
    const isSame = log.logEndOffset === seen.log.logEndOffset && sameEpochs(log.epochs, seen.log.epochs)
    return hasLed && isSame && state.leaderEpoch >= seen.leaderEpoch + EPOCHS_OF_A_LEADERSHIP ? state : []
  })
  const [first] = unchanged
  if (first === undefined) return null
  const id = `oldCopy-${broker}-${first.leaderEpoch}`
  const refusal = timeline.findIndex(({ step }) => step?.id === id)
  const since = refusal === -1 ? [] : timeline.slice(refusal)
  if (since.some(({ step }) => step?.kind === 'declare' && step.broker === broker && step.result === 'done'))
    return null
  const title = `The given path may be an old copy of the disk of broker ${broker}.`
  const text = `${title} The broker has led ${partitionsText(unchanged)} since the last reading, but the logs are unchanged. Replace it with a new copy at the same path. If it is the disk itself, or a new copy, declare the same path again.`
  const step = { id, kind: 'inspect', title, reason: '', broker, partitions: [] }
  const events = since.length > 0 ? [] : [{ type: 'step', step, result: 'failed', text: title, at } as const]
  return { isDone: false, text, notes: [], events }
}
