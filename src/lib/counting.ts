/** Receives the progress of a long job, such as the number of partitions that were read. */
export type OnCount = (done: number, total: number) => void

/** A report may redraw a screen, so a job makes about this many, however large it is. */
const REPORTS = 100

/** Returns a function that counts finished work towards `total`, and reports progress. The count stops at `total`. */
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
