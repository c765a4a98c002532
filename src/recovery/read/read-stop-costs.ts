import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { withEffectsDecided } from '../../assessment/steps/stop-outage.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { answeredWithin } from '../../lib/deadline.js'

/** A stop may be urgent, so its cost stays unknown if the topics' settings are not read within this time. */
const CONFIGS_WITHIN_MS = 2_000

/**
 * Works out which partitions each stop takes below min.insync.replicas. A snapshot has the settings of troubled topics
 * only, but a stop also affects a healthy topic whose min.insync.replicas equals its replication factor.
 */
export async function withStopCosts(
  cluster: Pick<Cluster, 'topicConfigs'>,
  assessment: Assessment,
): Promise<Assessment> {
  const unknown = assessment.steps.flatMap(({ action }) => (action.kind === 'stop' ? action.outage.minIsrUnknown : []))
  if (unknown.length === 0) return assessment
  const topics = [...new Set(unknown.map(({ topic }) => topic))]
  const configs = await answeredWithin(CONFIGS_WITHIN_MS, cluster.topicConfigs(topics))
  if (configs === null) return assessment
  const configsForStops = new Map([...assessment.reading.snapshot.topicConfigs, ...configs])
  const reading = { ...assessment.reading, configsForStops }
  const steps = assessment.steps.map((step): Step => {
    const { action } = step
    if (action.kind !== 'stop') return step
    return { ...step, action: { ...action, outage: withEffectsDecided(reading, action.broker, action.outage) } }
  })
  return { ...assessment, reading, steps }
}
