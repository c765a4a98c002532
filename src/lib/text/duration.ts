const UNIT_MS: ReadonlyMap<string, number> = new Map([
  ['s', 1_000],
  ['m', 60_000],
  ['h', 3_600_000],
])
const MAXIMUM_MS = 86_400_000

/** What a time that an operator gives looks like. */
export const DURATION_FORM = 'a time like 90s, 10m or 1h, at most 24h'

/** `90s`, `10m`, `1h` as ms; null: it is none, or longer than a day. */
export function durationFrom(text: string): number | null {
  const [, digits, unit = ''] = /^([1-9]\d{0,4})([smh])$/.exec(text) ?? []
  const value = Number(digits) * (UNIT_MS.get(unit) ?? Number.NaN)
  return value <= MAXIMUM_MS ? value : null
}
