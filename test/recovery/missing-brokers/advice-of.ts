import type { PartitionEvidence } from '../../../src/cluster/replica-log.js'

import {
  type StartAdvice,
  startAdviceCollector,
  startFindings,
} from '../../../src/recovery/missing-brokers/start-advice.js'

/** What is advised to start, as the program collects it. */
export function startAdvice(
  evidences: readonly PartitionEvidence[],
  context: Parameters<typeof startFindings>[1],
  notToStart: readonly number[] = [],
): StartAdvice[] {
  const collected = startAdviceCollector(context)
  for (const evidence of evidences) collected.add(evidence.state, startFindings(evidence, context))
  return collected.advice(new Set(notToStart))
}
