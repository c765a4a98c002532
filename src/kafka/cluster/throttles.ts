import { addTo } from '../../lib/groups.js'
import type { TopicPartition } from './snapshot.js'

// Kafka slows a replica that is out of sync if its topic lists it, and its broker has a rate for the same side (KIP-73).
//
// This program writes each rate and each entry of a list with two leading zeros, as in "0052428800" and "007:3" for
// partition 7 on broker 3. Kafka reads them as numbers and keeps the text, and no other tool writes them. So any run can
// prove from the cluster alone which throttles are its own.

const OWN = '00'

export const THROTTLE_SIDES = ['follower', 'leader'] as const
type Side = (typeof THROTTLE_SIDES)[number]

/** A broker's rate, or a topic's list of replicas. */
export interface ThrottleSetting {
  readonly of: 'broker' | 'topic'
  /** The broker's id, or the topic. */
  readonly name: string
  readonly side: Side
  /** In a reading, null is a value that the broker hides. In a change, null deletes the setting. */
  readonly value: string | null
  /** Set if the rate is the default of all brokers. */
  readonly isDefault?: true
}

export function throttleKey({ of, side }: Pick<ThrottleSetting, 'of' | 'side'>): string {
  return `${side}.replication.throttled.${of === 'broker' ? 'rate' : 'replicas'}`
}

/** A follower, and the leader from which it copies. */
export interface CopyingReplica extends TopicPartition {
  readonly leader: number
  readonly follower: number
}

export interface ReplicationThrottle {
  /** Null if the throttle is the default of all brokers. */
  readonly broker: number | null
  readonly setting: string
  /** Null if the broker hides the value. */
  readonly bytesPerSecond: number | null
}

function entriesOf(setting: ThrottleSetting | undefined): string[] {
  return (setting?.value ?? '').split(',').flatMap((entry) => entry.trim() || [])
}

/** Kafka's own tool writes partition 0 as "0:3", and partition 100 as "100:3", so neither passes for an own entry. */
function isOwn(text: string): boolean {
  return text.startsWith(OWN)
}

/** The settings as far as this program has written them, or as far as others have. A list can be in both. */
export function throttlesBy(author: 'us' | 'others', settings: readonly ThrottleSetting[]): ThrottleSetting[] {
  return settings.flatMap((setting) => {
    if (setting.value === null) return author === 'others' ? setting : []
    const entries = entriesOf(setting).filter((entry) => isOwn(entry) === (author === 'us'))
    return entries.length === 0 ? [] : { ...setting, value: entries.join() }
  })
}

/** The brokers whose rate for this side applies to one of the replicas, because a list names it. */
function listedBrokers(
  settings: readonly ThrottleSetting[],
  replicas: readonly CopyingReplica[],
  side: Side,
): Set<number> {
  const lists = new Map(
    settings
      .filter((setting) => setting.of === 'topic' && setting.side === side)
      .map((setting) => [setting.name, new Set(entriesOf(setting).map((entry) => entry.replace(/^0+(?=\d)/, '')))]),
  )
  const isListed = (replica: CopyingReplica): boolean =>
    ['*', `${replica.partition}:${replica[side]}`].some((entry) => lists.get(replica.topic)?.has(entry))
  return new Set(replicas.filter(isListed).map((replica) => replica[side]))
}

/** The rates of these settings, each once. The largest long means no limit, and is left out. */
export function ratesIn(settings: readonly ThrottleSetting[]): ReplicationThrottle[] {
  const rates = settings
    .filter(({ of, value }) => of === 'broker' && Number.isSafeInteger(Number(value)))
    .map((rate) => ({
      broker: rate.isDefault ? null : Number(rate.name),
      setting: throttleKey(rate),
      bytesPerSecond: rate.value === null ? null : Number(rate.value),
    }))
  return [...new Map(rates.map((rate) => [`${rate.broker} ${rate.setting}`, rate])).values()]
}

/** The throttles that slow these followers. A rate alone is no throttle. */
export function throttlesOn(
  settings: readonly ThrottleSetting[],
  replicas: readonly CopyingReplica[],
): ReplicationThrottle[] {
  return THROTTLE_SIDES.flatMap((side) => {
    const listed = listedBrokers(settings, replicas, side)
    return ratesIn(settings.filter((rate) => rate.side === side && listed.has(Number(rate.name))))
  })
}

/** Whether one of these followers is slowed by a rate of this program, or by its entry in a list. */
export function isSlowedByUs(settings: readonly ThrottleSetting[], replicas: readonly CopyingReplica[]): boolean {
  const own = throttlesBy('us', settings)
  return (['broker', 'topic'] as const).some((kind) => {
    const mixed = [...own.filter(({ of }) => of === kind), ...settings.filter(({ of }) => of !== kind)]
    return throttlesOn(mixed, replicas).length > 0
  })
}

/** What this program's throttles are to be. */
export interface WantedThrottle {
  readonly bytesPerSecond: number
  readonly slowed: readonly CopyingReplica[]
  /** The replicas that no rate of this program may slow, even where someone else's list names them. */
  readonly exempt: readonly CopyingReplica[]
}

export const NO_THROTTLE: WantedThrottle = { bytesPerSecond: 0, slowed: [], exempt: [] }

/**
 * The changes that make this program's throttles the wanted ones. Other people's entries and rates stay, and their rate
 * then applies in place of ours.
 *
 * Rates are set first and deleted last. So a run that is killed between two changes leaves no list without a rate, and a
 * later one has to search the topics only if a broker has a rate.
 */
export function throttleChanges(
  settings: readonly ThrottleSetting[],
  { bytesPerSecond, slowed, exempt }: WantedThrottle,
): ThrottleSetting[] {
  const foreign = throttlesBy('others', settings)
  const changes = THROTTLE_SIDES.flatMap((side) => {
    const byName = (some: readonly ThrottleSetting[], of: ThrottleSetting['of']) =>
      new Map(some.filter((one) => one.of === of && one.side === side).map((one) => [one.name, one]))
    const wanted = { broker: new Map<string, string[]>(), topic: new Map<string, string[]>() }
    const unlimited = listedBrokers(foreign, exempt, side)
    for (const replica of bytesPerSecond === 0 ? [] : slowed) {
      if (unlimited.has(replica[side])) continue
      wanted.broker.set(String(replica[side]), [`${OWN}${bytesPerSecond}`])
      addTo(wanted.topic, replica.topic, `${OWN}${replica.partition}:${replica[side]}`)
    }
    return (['broker', 'topic'] as const).flatMap((of) => {
      const [present, theirs] = [byName(settings, of), byName(foreign, of)]
      return [...new Set([...present.keys(), ...wanted[of].keys()])].flatMap((name) => {
        const kept = entriesOf(theirs.get(name))
        if (of === 'broker' ? theirs.has(name) : kept.includes('*')) return []
        const own = [...new Set(wanted[of].get(name))].sort()
        if (own.join() === entriesOf(present.get(name)).filter(isOwn).join()) return []
        return { of, name, side, value: [...kept, ...own].join() || null }
      })
    })
  })
  const turn = ({ of, value }: ThrottleSetting): number => (of === 'topic' ? 1 : value === null ? 2 : 0)
  return changes.sort((a, b) => turn(a) - turn(b))
}
