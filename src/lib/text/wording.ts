/** Formats an integer as 1,204,331. `Intl.NumberFormat` would do the same, but takes 12 ms to start. */
export function count(number: number): string {
  return number < 0 ? `-${inThousands(String(-number))}` : inThousands(String(number))
}

function inThousands(digits: string): string {
  return digits.length <= 3 ? digits : `${inThousands(digits.slice(0, -3))},${digits.slice(-3)}`
}

/** "broker 2", "brokers 2, 5 and 6". */
export function brokerList(brokers: readonly number[], noun = 'broker'): string {
  const last = brokers.at(-1)
  if (brokers.length < 2 || last === undefined) return `${noun} ${last ?? '(none)'}`
  return `${noun}s ${brokers.slice(0, -1).join(', ')} and ${last}`
}

/** "broker 2", "broker 2, 5 or 6". */
export function anyBroker(brokers: readonly number[]): string {
  const last = brokers.at(-1)
  return brokers.length < 2 ? brokerList(brokers) : `broker ${brokers.slice(0, -1).join(', ')} or ${last}`
}

/** `1 partition`, `1,200 partitions`. */
export function counted(number: number, one: string, many = `${one}s`): string {
  return `${count(number)} ${number === 1 ? one : many}`
}

/** "1 offset", "361 offsets". */
export function offsetsText(offsets: number): string {
  return counted(offsets, 'offset')
}

/** The loss of one partition or of several, in offsets. */
export interface ShownLoss {
  readonly known: number | null
  readonly atLeast: number
  /** For one partition: set if it loses all its records. */
  readonly all?: true
  /** For a total: how many of its partitions lose all their records. Absent if none does. */
  readonly allIn?: number
}

/**
 * Formats a number of lost offsets. A lower bound reads `361 + ?`, never a bare number. A total loss reads `ALL`, since
 * `0 + ?` is also what a harmless election shows.
 * @param form `cell` fits a narrow column, and starts with the part that must not be cut off
 */
export function lossText({ known, atLeast, all, allIn }: ShownLoss, form: 'sentence' | 'cell' = 'sentence'): string {
  const offsets = known === null ? `${count(atLeast)} + ?` : count(known)
  if (all === true) return known === null ? 'ALL' : `ALL ${offsets}`
  if (allIn === undefined) return offsets
  const total = `ALL in ${form === 'cell' ? count(allIn) : counted(allIn, 'partition')}`
  if (atLeast === 0) return total
  return form === 'cell' ? `${total}; ${offsets}` : `${offsets} (${total})`
}

/** How a lower bound is marked in a table, and the words that explain the mark. */
export const LOWER_BOUND = { sign: ' + ?', legend: 'N + ? means at least N' } as const

/** A loss with its unit: "361 + ? offsets", "ALL records of 1 partition". */
export function lostOffsetsText({ known, atLeast, allIn }: ShownLoss): string {
  const offsets = known === null ? `${count(atLeast)} + ? offsets` : offsetsText(known)
  if (allIn === undefined) return offsets
  const total = `ALL records of ${counted(allIn, 'partition')}`
  return atLeast === 0 ? total : `${offsets} (${total})`
}

/** "? is what brokers 1 and 3 may hold: not read". */
export function unreadText(brokers: readonly number[]): string {
  return `? is what ${brokerList([...new Set(brokers)].sort((a, b) => a - b))} may hold: not read`
}

/** The same text with a capital first letter. */
export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/** A clause or a sentence, with a capital letter and one full stop. */
export function asSentence(text: string): string {
  return `${capitalized(text).replace(/\.$/, '')}.`
}

/** "Broker 2 (kafka-2.eu-a1)", or "Broker 2" if its host is unknown. It is capitalised to begin a sentence. */
export function brokerWithHost(broker: number, host: string | null): string {
  return host === null ? `Broker ${broker}` : `Broker ${broker} (${host})`
}

/** "2026-12-01 02:40:12 UTC". */
export function utcText(at: Date): string {
  return `${at.toISOString().slice(0, 19).replace('T', ' ')} UTC`
}

/** Formats a record's timestamp like `utcText`. Producers may send any number, so an invalid date stays a number. */
export function recordTimeText(ms: number): string {
  const at = new Date(ms)
  return Number.isNaN(at.getTime()) ? `${ms} ms` : utcText(at)
}

/** `3.2 s`. */
export function secondsText(milliseconds: number): string {
  return `${(milliseconds / 1000).toFixed(1)} s`
}

/**
 * A span of time in its two largest units: `0 s`, `59 s`, `3 min 20 s`, `2 h 5 min`, `3 d 4 h`. Milliseconds in,
 * rounded down.
 */
export function durationText(milliseconds: number): string {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000))
  const units: readonly (readonly [number, string])[] = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ]
  const first = units.findIndex(([amount]) => amount > 0)
  if (first === -1) return '0 s'
  return units
    .slice(first, first + 2)
    .filter(([amount]) => amount > 0)
    .map(([amount, unit]) => `${amount} ${unit}`)
    .join(' ')
}

/** The message for a write that read-only mode refuses. `what` is a clause such as "nothing is elected". */
export function readOnlyText(what: string): string {
  return `read-only: ${what}; run it again without --read-only, and with no profile that is read-only`
}

/** Whether the operator has typed the requested text. Surrounding spaces are invisible, so they are ignored. */
export function isTyped(text: string, asked: string): boolean {
  return text.trim() === asked
}

/** "3 topics", or "2 of 3 topics". */
export function shareText(done: number, total: number, unit: string): string {
  return done === total ? counted(total, unit) : `${count(done)} of ${counted(total, unit)}`
}
