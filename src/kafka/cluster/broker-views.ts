import type { MetadataRead } from './read-metadata.js'
import { partitionName } from './snapshot.js'

/** What one broker believes, as far as brokers are compared. */
export interface BrokerView {
  readonly broker: number
  /** Ascending. */
  readonly alive: readonly number[]
  /** Null in KRaft mode, where Metadata names a random broker. */
  readonly controller: number | null
  /** By topic id and partition name. */
  readonly leaderEpochs: ReadonlyMap<string, number>
}

export function leaderEpochsIn({ topics }: MetadataRead): Map<string, number> {
  const states = topics.flatMap(({ partitions }) => partitions)
  return new Map(states.map((state) => [`${state.topicId} ${partitionName(state)}`, state.leaderEpoch]))
}

function hasOlderEpoch({ leaderEpochs }: BrokerView, others: ReadonlyMap<string, number>): boolean {
  return [...leaderEpochs].some(([key, epoch]) => epoch < (others.get(key) ?? epoch))
}

function hasSameBrokers(a: BrokerView, b: BrokerView): boolean {
  return a.controller === b.controller && a.alive.join() === b.alive.join()
}

/** Whether `view` lacks a change that `newer` has. */
export function isBehind(view: BrokerView, newer: BrokerView): boolean {
  return !hasSameBrokers(view, newer) || hasOlderEpoch(view, newer.leaderEpochs)
}

/**
 * Metadata has no version, so the newest view is found by these signs, the strongest first: no other view has a higher
 * leader epoch; every view has its broker alive; its broker is the controller; the most views agree with it.
 * Example: controller 1 loses ZooKeeper, and still names itself and brokers 1 and 2. Broker 2 has taken over, and names
 * only itself. Both have broker 2 alive, so its view is the newest.
 * @param preferred wins among equals
 */
export function newestView(views: readonly BrokerView[], preferred: number | null): BrokerView | undefined {
  const highest = new Map<string, number>()
  for (const { leaderEpochs } of views) {
    for (const [key, epoch] of leaderEpochs) highest.set(key, Math.max(epoch, highest.get(key) ?? epoch))
  }
  const signs: readonly ((view: BrokerView) => number | boolean)[] = [
    (view) => !hasOlderEpoch(view, highest),
    // A broker that has just started knows no broker yet.
    ({ broker }) => views.every(({ alive }) => alive.length === 0 || alive.includes(broker)),
    ({ broker, controller }) => broker === controller,
    (view) => views.filter((other) => hasSameBrokers(view, other)).length,
    ({ broker }) => broker === preferred,
  ]
  let best: readonly BrokerView[] = views.filter(({ alive }) => alive.length > 0)
  for (const sign of signs) {
    const scores = best.map((view) => Number(sign(view)))
    const top = Math.max(...scores)
    best = best.filter((_, index) => scores[index] === top)
  }
  return best[0]
}
