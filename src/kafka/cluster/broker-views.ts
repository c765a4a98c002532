import type { MetadataRead } from './read-metadata.js'
import { partitionName } from './snapshot.js'

/** The parts of one broker's metadata that are compared with those of other brokers. */
export interface BrokerView {
  readonly broker: number
  /** The brokers that it lists as alive, in ascending order. */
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
 * Picks the broker with the newest metadata. Metadata has no version, so these signs decide, the strongest first: no
 * other view has a higher leader epoch; every view lists its broker as alive; its broker is the controller; the most
 * views agree with it.
 *
 * Example: controller 1 loses ZooKeeper, and still lists brokers 1 and 2 with itself as controller. Broker 2 has become
 * the controller, and lists only itself. Both list broker 2 as alive, so its view is the newest.
 * @param preferred the broker that wins a tie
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
