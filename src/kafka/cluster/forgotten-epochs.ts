import { nullIfUnanswered } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { readingDanger } from './failed-directories.js'
import { fetchRecords } from './fetch-records.js'
import { fetchStretches, stretchLimits } from './fetch-stretches.js'
import { type BrokerReadOptions, type ReplicaLogResults, remainingTime } from './log-reading.js'
import { NO_OLDER_EPOCHS, OlderEpochSearch, type OlderEpochs, type ShortLog, withOlderEpochs } from './older-epochs.js'
import { readLogDirs } from './read-log-dirs.js'
import { type PartitionState, partitionName } from './snapshot.js'

interface ShortHistory extends ShortLog {
  readonly state: PartitionState
  /** Names the replica. */
  readonly key: string
  /** The topic id, the log start and the history's first entry. While they stay the same, so do the older records. */
  readonly version: string
}

/**
 * The epochs that brokers have dropped from their histories while they still have the records. Each batch names its
 * leader epoch, so a search by halves finds them.
 *
 * Example: broker 2 is killed just after DeleteRecords up to offset 890. It returns with offsets 0-899, and knows only
 * "epoch 2 from 890". Its batches show that epoch 2 began at 300, so a replica with epoch 0 up to 500 has diverged.
 */
export class ForgottenEpochs {
  /** Each replica's result is kept, because a search makes the broker read segments. */
  readonly #found = new Map<string, OlderEpochs & { readonly version: string }>()

  /**
   * Adds the dropped epochs to these logs in `results`. A log stays as it is if its batches cannot be read in half of
   * the remaining time, or if its broker has a failed log directory.
   */
  async complete(
    link: BrokerLink,
    states: readonly PartitionState[],
    options: BrokerReadOptions,
    results: ReplicaLogResults,
  ): Promise<void> {
    const logs = states.flatMap((state): ShortHistory[] => {
      const log = results.get(state)
      const first = log?.kind === 'read' ? log.epochs[0] : undefined
      if (log?.kind !== 'read' || first === undefined) return []
      const version = [state.topicId, log.logStartOffset, first.epoch, first.startOffset].join()
      return [{ state, log, first, key: `${log.broker} ${partitionName(state)}`, version }]
    })
    const unread = logs.filter((one) => this.#epochsOf(one) === undefined)
    const deadline = options.deadline - remainingTime(options) / 2
    if (unread.length > 0) await this.#search(link, unread, { ...options, deadline }).catch(nullIfUnanswered)
    for (const one of logs) results.set(one.state, withOlderEpochs(one, this.#epochsOf(one) ?? NO_OLDER_EPOCHS))
  }

  #epochsOf({ key, version }: ShortHistory): OlderEpochs | undefined {
    const found = this.#found.get(key)
    return found?.version === version ? found : undefined
  }

  async #search(link: BrokerLink, logs: readonly ShortHistory[], options: BrokerReadOptions): Promise<void> {
    const dirs = await readLogDirs(link, options.broker, null, false, remainingTime(options))
    if (readingDanger(options.broker, dirs) !== null) return
    let wanted = logs.map((one) => ({
      ...one.state,
      one,
      offset: one.log.logStartOffset,
      search: new OlderEpochSearch(one),
    }))
    while (wanted.length > 0 && performance.now() < options.deadline) {
      const ended = new Set<ShortHistory>()
      const answers = fetchStretches(wanted, (some) => fetchRecords(link, some, stretchLimits(remainingTime(options))))
      for await (const { asked, stretches } of answers) {
        const next = asked.search.accept(stretches)
        if (typeof next === 'number') asked.offset = next
        else {
          ended.add(asked.one)
          if (next !== null) this.#found.set(asked.one.key, { ...next, version: asked.one.version })
        }
      }
      wanted = wanted.filter(({ one }) => !ended.has(one))
    }
  }
}
