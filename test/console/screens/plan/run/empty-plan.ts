/** A plan of nothing, for what only counts. */
export const EMPTY_PLAN = {
  planId: 'p',
  clusterId: 'c',
  createdAt: new Date(0),
  method: 'reorder',
  strategy: 'rank',
  partitions: [],
  skipped: [],
} as const
