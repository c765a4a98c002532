import { bytesText } from '../../lib/text/bytes.js'
import { count, counted, durationText } from '../../lib/text/wording.js'

/** Named numbers. One of them advances when it exceeds every value that it has had, so repeated work does not count. */
export type Counters = Readonly<Record<string, number>>

/** One measurement of something that the program waits for. */
export interface Measurement {
  /** The state, in sentences. They hold no changing numbers, because a terminal prints each new text. */
  readonly text?: string
  /** Commands that the text offers to the operator. */
  readonly commands?: readonly (readonly string[])[]
  /** What the operator can do once the wait has stalled. */
  readonly ifStalled?: string
  /** The work that is left. A lag has no `total`. */
  readonly work?: {
    readonly left: number
    readonly total?: number
    readonly unit: 'log' | 'segment' | 'offset' | 'byte'
  }
  /** Counters that prove progress, and cannot rise forever. */
  readonly progress?: Counters
  /** Counters that show only that a process is alive, such as the bytes that it has read. */
  readonly activity?: Counters
}

/** How far a wait has come, for every front end. */
export interface WaitProgress extends Required<Pick<Measurement, 'text' | 'commands'>> {
  /** The finished share, from 0 to 1. Null if no work can be measured. */
  readonly share: number | null
  /** Such as "52,000 offsets behind, gaining 1,200/s". */
  readonly amount: string
  readonly remainingMs: number | null
  /** A sentence on why further waiting seems useless. Null as long as something advances. */
  readonly stall: string | null
}

/** A process can be alive forever without getting anywhere, so activity alone extends a wait only to this many stall times. */
const ACTIVITY_FACTOR = 12
/**
 * After this time without progress, the operator gets the advice for a stall, although the wait goes on. Activity does
 * not put it off: a broker that exits and is restarted between two readings seems to fetch metadata all the time.
 */
const ADVICE_MS = 60_000
/** A throttled follower fetches in bursts about ten seconds apart, so a rate is averaged over a longer time. */
const RATE_WINDOW_MS = 60_000

/** Decides from the measurements of one wait whether it still advances, and computes its rate and remaining time. */
export class WaitMeter {
  readonly #highest = new Map<string, number>()
  #samples: { readonly atMs: number; readonly left: number }[] = []
  #mostLeft = 0
  #progressMs = 0
  #activityMs = 0

  /** @param stallMs how long nothing may advance */
  constructor(private readonly stallMs: number) {}

  /** @param atMs the time since the wait began */
  after({ text = '', commands = [], work, progress, activity, ifStalled }: Measurement, atMs: number): WaitProgress {
    if (this.#advances({ ...progress, ...(work && { work: -work.left }) })) this.#progressMs = atMs
    if (this.#advances(activity ?? {})) this.#activityMs = atMs
    this.#samples = this.#samples.filter((sample) => atMs - sample.atMs <= this.stallMs)
    if (work !== undefined) this.#samples.push({ atMs, left: work.left })
    const unmeasured = { share: null, amount: `waited ${durationText(atMs)}`, remainingMs: null }
    const cause = this.#stall(work, atMs)
    const stall = cause === null || ifStalled === undefined ? cause : `${cause} ${ifStalled}`
    const isQuiet = stall === null && atMs - this.#progressMs > ADVICE_MS
    const advised = isQuiet && ifStalled !== undefined ? `${text} ${ifStalled}`.trim() : text
    return { text: advised, commands, ...(work ? this.#measured(work, atMs) : unmeasured), stall }
  }

  #advances(counters: Counters): boolean {
    const risen = Object.entries(counters).filter(([name, value]) => value > (this.#highest.get(name) ?? -Infinity))
    for (const [name, value] of risen) this.#highest.set(name, value)
    return risen.length > 0
  }

  #stall(work: Measurement['work'], atMs: number): string | null {
    const idleMs = atMs - this.#progressMs
    if (idleMs <= this.stallMs || this.#trend(atMs, this.stallMs) < 0) return null
    if (atMs - this.#activityMs <= this.stallMs && idleMs <= ACTIVITY_FACTOR * this.stallMs) return null
    const least = -(this.#highest.get('work') ?? 0)
    const hasGrown = work?.unit === 'offset' && work.left > least
    const growth = hasGrown ? ` The lag has grown from ${count(least)} to ${counted(work.left, work.unit)}.` : ''
    return `No progress was seen for ${durationText(idleMs)}.${growth}`
  }

  /**
   * By how much the work rose from the first half of the last `spanMs` to the second. Work can shrink for hours without
   * reaching a new low. Example: a follower is 1,000 offsets behind, a batch job writes 50 million, and the follower
   * then gains steadily. The lowest values are compared, because a follower that falls behind also gains at each fetch.
   */
  #trend(atMs: number, spanMs: number): number {
    const middle = this.#samples.findIndex((sample) => atMs - sample.atMs < spanMs / 2)
    const lowest = (from: number, to?: number): number =>
      this.#samples.slice(from, to).reduce((least, { left }) => Math.min(least, left), Infinity)
    return middle > 0 ? lowest(middle) - lowest(0, middle) : 0
  }

  #measured({ left, total, unit }: NonNullable<Measurement['work']>, atMs: number) {
    this.#mostLeft = Math.max(this.#mostLeft, left)
    const whole = total ?? this.#mostLeft
    // Slow work may not have changed within the window, so the rate then reaches back to before its last change.
    const since =
      this.#samples.findLast((sample) => atMs - sample.atMs >= RATE_WINDOW_MS && sample.left !== left) ??
      this.#samples[0]
    const perMs = since === undefined || since.atMs === atMs ? 0 : (since.left - left) / (atMs - since.atMs)
    const rate = rateText(Math.abs(perMs))
    // The lag of a throttled follower grows between any two bursts, so only a rise of its lows counts as falling behind.
    const spanMs = atMs - (this.#samples[0]?.atMs ?? atMs)
    const isFallingBehind = perMs < 0 && spanMs >= RATE_WINDOW_MS && this.#trend(atMs, spanMs) > 0
    const parts =
      unit === 'offset'
        ? [
            `${counted(left, unit)} behind`,
            perMs > 0 && `gaining ${rate}`,
            isFallingBehind && `the lag grows by ${rate}`,
          ]
        : unit === 'byte'
          ? [
              `${bytesText(whole - left)} of ${bytesText(whole)}`,
              perMs > 0 && `${bytesText(Math.round(perMs * 1_000))}/s`,
            ]
          : [`${count(whole - left)} of ${counted(whole, unit)}`, perMs > 0 && rate]
    return {
      share: whole === 0 ? 1 : 1 - left / whole,
      amount: parts.filter(Boolean).join(', '),
      remainingMs: perMs > 0 && left > 0 ? left / perMs : null,
    }
  }
}

function rateText(perMs: number): string {
  const per = (ms: number): string => count(Math.round(perMs * ms))
  if (perMs * 1_000 >= 2) return `${per(1_000)}/s`
  return perMs * 60_000 >= 2 ? `${per(60_000)}/min` : `${per(3_600_000)}/h`
}
