import { scratchInMemory } from '../../scratch.js'
import type { TrialOptions } from './trial.js'

/** README.md explains the variables. */
export const OPTIONS: TrialOptions = {
  checkout: process.env.STARTS_CHECKOUT ?? null,
  cacheFolder: process.env.STARTS_CACHE ?? null,
  isFresh: process.env.STARTS_FRESH === '1',
}

/** Runs `make` while temporary folders go to memory, where a sync costs nothing. */
export async function inMemory<Value>(make: () => Promise<Value>): Promise<Value> {
  const before = process.env.TMPDIR
  Object.assign(process.env, scratchInMemory())
  try {
    return await make()
  } finally {
    if (before === undefined) delete process.env.TMPDIR
    else process.env.TMPDIR = before
  }
}
