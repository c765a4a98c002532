import { isReplayedOnRequest } from '../../kafka/cluster/system-topics.js'
import type { Progress, RecoveryOptions } from './progress.js'

/** Whether no step replays the topic, because of its kind or because the operator has left it out. */
export function isLeftOutOfReplay({ options }: Progress, topic: string): boolean {
  return isReplayedOnRequest(topic) || options?.topicsNotReplayed?.includes(topic) === true
}

/** Adds `added` to `options`. A topic that either leaves out stays left out, because a replay cannot be undone. */
export function withAddedOptions(options: RecoveryOptions = {}, added: RecoveryOptions = {}): RecoveryOptions {
  const topics = new Set([...(options.topicsNotReplayed ?? []), ...(added.topicsNotReplayed ?? [])])
  return { ...options, ...added, ...(topics.size > 0 && { topicsNotReplayed: [...topics].sort() }) }
}
