import type { SupervisorRisk } from '../../../kafka/cluster/supervision.js'
import type { Described } from './node.js'
import { strimziClusterOf } from './strimzi-pause.js'

/**
 * The Kafka versions that stand for a tested Strimzi. Changes were tested against Strimzi 0.45, the first to offer
 * Kafka 3.9, and against 1.2, which offers up to 4.3. Strimzi's own version cannot be used, because a pause removes it
 * from the status of the Kafka resource.
 */
const TESTED_KAFKA = /^(3\.9|4\.[0-3])\./

/** The risk of changing these pods, if Strimzi runs one of them in a version or a mode that was not tested. */
export function strimziRiskOf(pods: readonly Described[]): SupervisorRisk | undefined {
  const isTested = ({ definition, values }: Described): boolean =>
    TESTED_KAFKA.test(definition.metadata.annotations?.['strimzi.io/kafka-version'] ?? '') &&
    !values.has('zookeeper.connect')
  return pods.filter(strimziClusterOf).every(isTested) ? undefined : 'untestedStrimzi'
}
