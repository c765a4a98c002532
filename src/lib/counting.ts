export type OnCount = (done: number, total: number) => void

/** A report may redraw a screen, so a job makes about this many, however large it is. */
const REPORTS = 100

/** Returns what to call after each of `total` pieces of work. */
export function counting(total: number, onCount: OnCount = () => {}): () => void {
  const stride = Math.ceil(total / REPORTS)
  let done = 0
  return () => {
    done += 1
    if (done % stride === 0 || done === total) onCount(done, total)
  }
}
