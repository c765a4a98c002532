/** How long work may run before it yields to the event loop. */
const SLICE_MS = 6

/** Splits long work into time slices, so that key presses, timers and sockets are handled in between. */
export interface Slices {
  /** Whether the current slice is used up. The caller should then await `pause`. */
  due(): boolean
  pause(): Promise<void>
}

let until = 0
const waiting: (() => void)[] = []

/**
 * Resumes one waiting job in each turn of the event loop. Otherwise the responses of thirty brokers, arriving together,
 * would block it for thirty slices.
 */
function turn(): void {
  until = performance.now() + SLICE_MS
  waiting.shift()?.()
  if (waiting.length > 0) setImmediate(turn)
}

/** The time that all long work of this process shares. */
export const sharedSlices: Slices = {
  due: () => performance.now() >= until,
  pause: () =>
    new Promise<void>((resolve) => {
      waiting.push(resolve)
      if (waiting.length === 1) setImmediate(turn)
    }),
}

/** Calls `work` for each item, and checks the time after every `stride` items. `stride` must be a power of two. */
export async function eachInSlices<T>(
  items: Iterable<T>,
  slices: Slices,
  stride: number,
  work: (item: T) => void,
): Promise<void> {
  let index = 0
  for (const item of items) {
    work(item)
    index += 1
    if ((index & (stride - 1)) === 0 && slices.due()) await slices.pause()
  }
}

/** Runs a generator to its end, and pauses at its yields whenever the slice is used up. */
export async function runInSlices<T>(work: Generator<void, T>, slices: Slices): Promise<T> {
  for (let next = work.next(); ; next = work.next()) {
    if (next.done === true) return next.value
    if (slices.due()) await slices.pause()
  }
}

/** Runs a generator to its end without a pause. */
export function runAtOnce<T>(work: Generator<void, T>): T {
  for (let next = work.next(); ; next = work.next()) if (next.done === true) return next.value
}
