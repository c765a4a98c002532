import type { SupervisorRisk } from '../../../kafka/cluster/supervision.js'
import type { Described } from './node.js'
import { strimziClusterOf } from './strimzi-pause.js'

/**
 * Changes were run against Strimzi 0.45, which is the first to offer Kafka 3.9, and against 1.2, which offers up to
 * 4.3. The pods' version of Kafka stands for the operator's own, which a pause removes from the status of the Kafka
 * resource.
 */
const TESTED_KAFKA = /^(3\.9|4\.[0-3])\./

/** The risk of changing these pods, if Strimzi runs one of them in a version or a mode that was not tested. */
export function strimziRiskOf(pods: readonly Described[]): SupervisorRisk | undefined {
  const isTested = ({ definition, values }: Described): boolean =>
    TESTED_KAFKA.test(definition.metadata.annotations?.['strimzi.io/kafka-version'] ?? '') &&
    !values.has('zookeeper.connect')
  return pods.filter(strimziClusterOf).every(isTested) ? undefined : 'untestedStrimzi'
}
