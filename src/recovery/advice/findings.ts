import type { Findings } from './finding.js'
import { ledFindings } from './findings-led.js'
import { offlineFindings } from './findings-offline.js'
import type { Case } from './world.js'

const cache = new WeakMap<Case, Findings>()

/** Worked out once for each case: a forecast keeps the cases that a step does not change. */
export function findingsOf(partition: Case): Findings {
  const findings = cache.get(partition) ?? (partition.state.leader === null ? offlineFindings : ledFindings)(partition)
  cache.set(partition, findings)
  return findings
}
