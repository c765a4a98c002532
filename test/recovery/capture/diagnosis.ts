import { statusToJson } from '../../../src/cli/json/status-json.js'
import { planToJson } from '../../../src/election/files/plan-json.js'
import type { Cluster } from '../../../src/kafka/cluster/cluster.js'
import { planRecovery, readStatus } from '../../read-status.js'

/** What differs from run to run. */
const OF_THE_RUN = new Set(['planId', 'createdAt', 'readAt', 'host', 'port', 'usableBytes', 'controllerHeardAt'])

/** The document without that, and without addresses and times in its sentences. */
function essenceOf<Document extends object>(document: Document): Document {
  return JSON.parse(
    JSON.stringify(document, (key, value: unknown) => {
      if (OF_THE_RUN.has(key)) return undefined
      return typeof value === 'string' ? value.replace(/127\.0\.0\.1:\d+|\d{4}-\d\d-\d\dT[\d:.]+Z/g, '...') : value
    }),
  )
}

/** What `status` and `plan` say of a cluster, so that it compares with what they say of a copy. */
export async function diagnosisOf(cluster: Cluster, durationMs: number) {
  const status = await readStatus(cluster, durationMs)
  const { plan } = await planRecovery(
    cluster,
    { kind: 'allOffline' },
    { durationMs, strategy: 'rank', method: 'auto', accepted: new Set() },
  )
  return { status: essenceOf(statusToJson(status.assessment, null, [])), plan: essenceOf(planToJson(plan)) }
}
