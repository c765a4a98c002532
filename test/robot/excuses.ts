import type { Survey } from './survey.js'

/** How many of 1,000 incidents may need each kind of excuse. A kind that is not listed may not occur. */
export type ExcuseRates = Readonly<Record<string, number>>

/** These are the rates of seeds 0 to 1,999 of `incidentOf`, rounded up. No blackout needs an excuse. */
export const EXCUSE_RATES: ExcuseRates = {
  // Only the lost state folder knew of these.
  'settings lost with the state folder': 66,
  'not produced: salvage lost with the state folder': 7,
  'destroyed disk, account lost with the state folder': 7,
  'unread disk, account lost with the state folder': 5,
  'cut by brokerReturns, account lost with the state folder': 2,
  // The summary reports these losses, and no step could prevent them.
  'unread disk, reported, among mishaps': 25,
  'cut by brokerReturns, reported, among mishaps': 12,
  'cut by brokerDies, reported, among mishaps': 6,
  'cut by supervisor, reported, among mishaps': 1,
  'cut by brokerDies, reported, written during the recovery': 2,
  'unread disk, reported, written during the recovery': 2,
  'unread disk, declared emptied, reported, written during the recovery': 1,
  // A rival was cheaper.
  'an order without hidden facts, by luck': 14,
  'an order without hidden facts, by risking a wipe': 4,
  'an order without hidden facts, by repairing first for an unread replica without a role': 1,
  'an order without hidden facts, by stopping an intact leader for an unread log': 1,
  'the runbook, by luck': 2,
}

/**
 * The most incidents of a survey that may need one kind of excuse. Seeds are a sample, so the limit lies two standard
 * deviations above the expected number: a rate of 66 allows 3 of 14 incidents, and 155 of 2,000.
 */
function limitOf(rate: number, incidents: number): number {
  const expected = (rate * incidents) / 1_000
  return Math.ceil(expected + 2 * Math.sqrt(expected))
}

/** Returns one line for each kind of excuse that has no rate, or that more incidents need than its rate allows. */
export function excessExcuses({ incidents, exemptions, cheaper }: Survey, rates: ExcuseRates): string[] {
  return [...exemptions, ...cheaper].flatMap(([kind, seeds]) => {
    const limit = limitOf(rates[kind] ?? 0, incidents)
    if (seeds.length <= limit) return []
    return `"${kind}" excuses ${seeds.length} of ${incidents} incidents, and may excuse ${limit}: seeds ${seeds.join(', ')}`
  })
}
