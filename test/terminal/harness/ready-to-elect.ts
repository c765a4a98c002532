/** Matches the count of ready partitions on the Partitions screen. The first count there has the noun, and a narrow screen wraps it. */
export function readyToElect(partitions: number): RegExp {
  return new RegExp(`\\b${partitions} (partitions? )?ready to\\s+elect`)
}
