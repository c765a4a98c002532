import type { Cluster } from '../../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../../kafka/cluster/snapshot.js'
import { checkMadeScenario, type Scenario } from '../../../simulator/scenario.js'
import { type CaptureOptions, readForCapture } from './read-cluster.js'
import { scenarioOf } from './scenario-of.js'

export interface Capture {
  readonly scenario: Scenario
  /** Of the real cluster. */
  readonly snapshot: ClusterSnapshot
}

/** Copies a cluster's present state, without records. Sends nothing that writes. */
export async function captureCluster(cluster: Cluster, options: CaptureOptions): Promise<Capture> {
  const reading = await readForCapture(cluster, options)
  const scenario = scenarioOf(reading)
  await checkMadeScenario(scenario, 'the captured state')
  return { scenario, snapshot: reading.snapshot }
}
