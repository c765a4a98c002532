import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'

/** Up to this many partitions are listed one by one. Longer lists are grouped, with a few examples. */
const LISTED = 20
export const EXAMPLES = 10
/** Maximum different texts per code in a long list. With more, one example stands for all. */
const TEXTS = 3

/** A warning or reason about one partition. */
export interface Remark extends TopicPartition {
  readonly code: string
  readonly text: string
  /** The remark with the highest weight, such as offsets lost, is its group's example. By default the first is. */
  readonly weight?: number
}

/** Whether a list of this length is shown in full. `all` is the option --all. */
export function listsEach(number: number, all: boolean, limit = LISTED): boolean {
  return all || number <= limit
}

/** `orders-1 orders-2 and 1,190 more`. */
export function namesText(partitions: readonly TopicPartition[], all = false, limit = EXAMPLES): string {
  const shown = listsEach(partitions.length, all, limit) ? partitions : partitions.slice(0, limit)
  const rest = partitions.length - shown.length
  return [...shown.map(partitionName), ...(rest === 0 ? [] : [`and ${counted(rest, 'more', 'more')}`])].join(' ')
}

/** `orders, payments and 12 more`. */
export function listText(names: readonly (string | number)[], limit: number): string {
  const rest = names.length - limit
  return `${names.slice(0, limit).join(', ')}${rest > 0 ? ` and ${count(rest)} more` : ''}`
}

/** Remarks are grouped if there are many, or if some share a reason. With --all they never are. */
export function isGrouped(reported: readonly Remark[], all: boolean): boolean {
  if (all) return false
  return (
    reported.length > LISTED || by(reported, (one) => `${one.code} ${textWithoutName(one)}`).length < reported.length
  )
}

/** One line for each partition, or for each group if `isGrouped`. */
export function reasonLines(
  reported: readonly Remark[],
  all: boolean,
  lineOf: (one: Remark) => string = ({ code, text, ...named }) => `${partitionName(named)}: ${code}: ${text}`,
): string[] {
  return isGrouped(reported, all) ? groupedLines(reported) : reported.map(lineOf)
}

/**
 * Groups remarks by code and then by text, each with a count and examples. The codes in `first` lead, and the others
 * follow by frequency.
 */
export function groupedLines(reported: readonly Remark[], first: readonly string[] = []): string[] {
  const rankOf = (code: string) => (first.includes(code) ? first.indexOf(code) : first.length)
  const codes = by(reported, ({ code }) => code).sort(([a], [b]) => rankOf(a) - rankOf(b))
  return codes.flatMap(([code, same]) => {
    const texts = [...by(same, textWithoutName)]
    if (texts.length <= TEXTS || reported.length <= LISTED) {
      return texts.map(([text, some]) => {
        const [only] = some
        if (only !== undefined && some.length === 1) return `${code}: ${partitionName(only)}: ${only.text}`
        return `${code}: ${counted(some.length, 'partition')}: ${text} (${namesText(some, false, 3)})`
      })
    }
    const example = same.reduce((most, one) => ((one.weight ?? 0) > (most.weight ?? 0) ? one : most))
    const which = example.weight === undefined ? 'for instance' : 'the most on'
    return [`${code}: ${counted(same.length, 'partition')}, ${which} ${partitionName(example)}: ${example.text}`]
  })
}

/** `noCandidate 50, contested 3`. */
export function codesText(reported: readonly Pick<Remark, 'code'>[]): string {
  return [...by(reported, ({ code }) => code)].map(([code, same]) => `${code} ${count(same.length)}`).join(', ')
}

/** Groups partitions by topic, the largest group first. */
export function byTopic<T extends TopicPartition>(partitions: readonly T[]): [topic: string, partitions: T[]][] {
  return by(partitions, ({ topic }) => topic)
}

/** Picks examples from each topic in turn, and returns them in their original order. */
export function examplesOf<T extends TopicPartition>(partitions: readonly T[], limit = EXAMPLES): T[] {
  const topics = byTopic(partitions)
  const chosen = new Set<T>()
  for (let round = 0; chosen.size < Math.min(limit, partitions.length); round += 1) {
    for (const [, some] of topics) {
      const one = some[round]
      if (one !== undefined && chosen.size < limit) chosen.add(one)
    }
  }
  return partitions.filter((one) => chosen.has(one))
}

/** Replaces the partition's own name, so that otherwise equal texts fall into one group. */
function textWithoutName({ text, topic, partition }: Remark): string {
  return text.replaceAll(partitionName({ topic, partition }), 'TOPIC-PARTITION')
}

function by<T>(list: readonly T[], key: (one: T) => string): [string, T[]][] {
  return [...Map.groupBy(list, key)].sort(([, a], [, b]) => b.length - a.length)
}
