import { constants, deflateSync, inflateSync } from 'node:zlib'
import { sameList } from '../../kafka/cluster/same-reads.js'
import { chunks } from '../../lib/groups.js'

// A watched partition takes more than 1 kB of JSON, most of it the same in each. A large incident state is written after
// every step, so its list of partitions holds packs instead. A pack is a list of strings, one for each field of its
// partitions. Each string is a JSON list with one object for each partition, deflated and in base64.
//
// Example: [{ partition: 0, cut: [] }, { partition: 1 }] has a string of [{ partition: 0 }, { partition: 1 }], and one of
// [{ cut: [] }, {}]. A step changes a few fields of many partitions, so the strings of all other fields are reused.

/** A state with more partitions is packed. A smaller one stays readable for people. */
export const MAX_PLAIN_PARTITIONS = 1_000
/** A pack is unpacked whole, and each string costs a call of zlib. */
const PARTITIONS_IN_A_PACK = 200
/** A damaged string must not fill the memory. */
const MAX_UNPACKED_BYTES = 256 * 1024 * 1024

interface PackedField {
  readonly values: readonly unknown[]
  readonly text: string
}

/** Packs one list of partitions again and again. It encodes only the fields whose values are not those of the last time. */
export class Packer {
  #last: ReadonlyMap<string, PackedField>[] = [];

  *packs(partitions: readonly object[]): Generator<string[]> {
    const packs: Map<string, PackedField>[] = []
    for (const some of chunks(partitions, PARTITIONS_IN_A_PACK)) {
      const last = this.#last[packs.length]
      const fields = new Map<string, PackedField>()
      for (const [name, values] of valuesByField(some)) {
        const known = last?.get(name)
        fields.set(name, known && sameList(known.values, values) ? known : { values, text: textOf(name, values) })
      }
      packs.push(fields)
      yield Array.from(fields.values(), ({ text }) => text)
    }
    this.#last = packs
  }
}

/** The values of each field, in the order of the partitions. A partition that lacks the field has undefined. */
function valuesByField(partitions: readonly object[]): Map<string, unknown[]> {
  const fields = new Map<string, unknown[]>()
  for (const [index, partition] of partitions.entries()) {
    for (const name in partition) {
      const values = fields.get(name) ?? new Array<unknown>(partitions.length).fill(undefined)
      values[index] = partition[name as keyof object]
      fields.set(name, values)
    }
  }
  return fields
}

function textOf(name: string, values: readonly unknown[]): string {
  const json = JSON.stringify(values.map((value) => ({ [name]: value })))
  return deflateSync(json, { level: constants.Z_BEST_SPEED }).toString('base64')
}

/**
 * A parsed list, with each pack replaced by its partitions. Null if it is no list, or a pack is damaged. In format 2, a
 * pack is a single string that has all fields.
 */
export function unpacked(list: unknown): unknown[] | null {
  const isPack = (entry: unknown): boolean => typeof entry === 'string' || Array.isArray(entry)
  try {
    return Array.isArray(list)
      ? list.flatMap((one: unknown) => (isPack(one) ? partitionsIn([one].flat()) : [one]))
      : null
  } catch {
    return null
  }
}

/** @throws Error if the pack is damaged */
function partitionsIn(pack: readonly unknown[]): object[] {
  const fields = pack.map((text): object[] =>
    JSON.parse(inflateSync(Buffer.from(String(text), 'base64'), { maxOutputLength: MAX_UNPACKED_BYTES }).toString()),
  )
  const [first] = fields
  if (first === undefined || fields.some(({ length }) => length !== first.length))
    throw new Error('the pack is damaged')
  return first.map((_, index) => Object.assign({}, ...fields.map((objects) => objects[index])))
}
