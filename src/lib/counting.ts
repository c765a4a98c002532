export type OnCount = (done: number, total: number) => void

/** A report may redraw a screen, so a job makes about this many, however large it is. */
const REPORTS = 100

/** Returns what to call after each piece of work, with its share of `total`. What exceeds the total is not counted. */
export function counting(total: number, onCount: OnCount = () => {}): (amount?: number) => void {
  const stride = Math.ceil(total / REPORTS)
  let done = 0
  return (amount = 1) => {
    const before = done
    done = Math.min(total, done + amount)
    if (done > before && (done === total || Math.floor(done / stride) > Math.floor(before / stride)))
      onCount(done, total)
  }
}
