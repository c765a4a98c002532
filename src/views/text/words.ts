import { bytesText as knownBytesText } from '../../lib/text/bytes.js'
import { count, counted, leastLossText, lossText } from '../../lib/text/wording.js'

export { counted, leastLossText, lossText }

/** `3,1,2`; `-` for none, `?` for not reported. */
export function ids(list: readonly number[] | null): string {
  if (list === null) return '?'
  return list.length === 0 ? '-' : list.join(',')
}

/** 1,204,331, or `?`. */
export function numberText(value: number | null): string {
  return value === null ? '?' : count(value)
}

/** As counted, with `no` for 0. */
export function times(number: number, one: string, many = `${one}s`): string {
  return number === 0 ? `no ${many}` : counted(number, one, many)
}

/** 12 GiB, or `?`. */
export function bytesText(bytes: number | null): string {
  return bytes === null ? '?' : knownBytesText(bytes)
}
