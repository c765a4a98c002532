import { admittedPlan, type ElectionTerms } from '../../assessment/plan/election-policy.js'
import type { Plan } from '../../assessment/plan/plan.js'
import { type PreviewedRequest, previewRequests } from '../../election/apply/requests-preview.js'
import type { Connected } from './connected.js'

/**
 * Every writing request that carrying this plan out would send once all that it wants is acknowledged, to which broker and in which version; reading that sends
 * none. What is refused is in none.
 */
export async function requestsFor(
  { cluster, requestTimeoutMs }: Pick<Connected, 'cluster' | 'requestTimeoutMs'>,
  whole: Plan,
  { refused }: Pick<ElectionTerms, 'refused'> = { refused: [] },
): Promise<PreviewedRequest[]> {
  const plan = admittedPlan(whole, { refused, wanted: [] }, () => true)
  if (plan.partitions.length === 0) return []
  const { broker, address, forwards, alterVersion, electVersion } = await cluster.writingTarget()
  const who = broker === null ? address : `broker ${broker} (${address})`
  const to = forwards ? `${who}, which forwards to the controller` : who
  return previewRequests(plan, { to, alterVersion, electVersion }, { timeoutMs: requestTimeoutMs })
}
