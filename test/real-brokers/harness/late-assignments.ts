import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { afterAll } from 'vitest'
import { type ClusterOptions, startCluster, type TestCluster } from './cluster.js'
import { routeThroughProxy } from './controller-cut.js'

/**
 * A broker that starts with an empty disk reports its new replicas and is unfenced within some 50 ms, in either order.
 * Kafka elects it at once if the report is first (emptied-leader.ts). In this cluster a proxy holds broker 1's report
 * until that broker is unfenced, so the partition stays without a leader on a busy machine too.
 *
 * Call it at the top of a file, and the returned function in `beforeAll`. The cluster ends with the file.
 */
export function clusterWithLateAssignments(): (options: ClusterOptions) => Promise<TestCluster> {
  const disposers: (() => unknown)[] = []
  afterAll(async () => {
    for (const dispose of disposers.reverse()) await dispose()
  })
  return async (options) => {
    const route = await routeThroughProxy([1])
    const proxy = new Worker(new URL('./late-assignments-proxy.mjs', import.meta.url), {
      workerData: route.port,
      execArgv: [],
    })
    disposers.push(() => proxy.terminate())
    await once(proxy, 'message')
    const cluster = await startCluster({ ...options, ...route.options })
    disposers.push(() => cluster.dispose())
    return cluster
  }
}
