import type { ReadonlyDeep } from 'type-fest'

/** What a schema reads, read-only at every depth. A time stays a `Date`, which is what the rest of the program takes. */
export type ReadonlyData<Value> = ReadonlyDeep<Value, { keep: Date }>
