/** How long to wait for a copy of so many partitions, ms: it works in this process, and a large one answers more slowly. `ms`: for a small one. */
export function patienceWith(partitions: number, ms: number): number {
  return Math.round(ms * (1 + partitions / 20_000))
}
