import { type StartAdvice, startAdviceCollector, startFindings } from '../../../src/incident/detectors/start-advice.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'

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
