import { constants, deflateSync, inflateSync } from 'node:zlib'
import { sameList } from '../../kafka/cluster/same-reads.js'

// A watched partition takes more than 1 kB of JSON, most of it the same in each. A large incident state is written after
// every step, so its list of partitions holds strings instead: each is a list of partitions, deflated and in base64.

/** A state with more partitions is packed. A smaller one stays readable for people. */
export const MAX_PLAIN_PARTITIONS = 10_000
/** A damaged string must not fill the memory. */
const MAX_UNPACKED_BYTES = 256 * 1024 * 1024

type Encoding = (partitions: readonly object[]) => string

/**
 * Caches the text of each list of partitions under its first partition, and reuses it while the list is unchanged. Most
 * writes of the incident state change few partitions, or none.
 */
function reusingTexts(encode: Encoding): Encoding {
  const lists = new WeakMap<object, { readonly partitions: readonly object[]; readonly text: string }>()
  return (partitions) => {
    const [first = partitions] = partitions
    const last = lists.get(first)
    if (last !== undefined && sameList(last.partitions, partitions)) return last.text
    const text = encode(partitions)
    lists.set(first, { partitions, text })
    return text
  }
}

/** The partitions as a JSON list. */
export const plain: Encoding = reusingTexts((partitions) => JSON.stringify(partitions))

export const packed: Encoding = reusingTexts((partitions) =>
  deflateSync(JSON.stringify(partitions), { level: constants.Z_BEST_SPEED }).toString('base64'),
)

/** A parsed list, with each packed string replaced by its partitions. Null if it is no list, or a string is damaged. */
export function unpacked(list: unknown): unknown[] | null {
  const partitionsIn = (text: string): unknown =>
    JSON.parse(inflateSync(Buffer.from(text, 'base64'), { maxOutputLength: MAX_UNPACKED_BYTES }).toString())
  try {
    return Array.isArray(list)
      ? list.flatMap((one: unknown) => (typeof one === 'string' ? partitionsIn(one) : [one]))
      : null
  } catch {
    return null
  }
}
