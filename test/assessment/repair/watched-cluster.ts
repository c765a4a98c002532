import type { Cluster } from '../../../src/kafka/cluster/cluster.js'
import { watchCluster } from '../../../src/kafka/cluster/watcher.js'
import { monotonicTimers } from '../../../src/lib/clock.js'
import type { RecordPorts } from '../../../src/recovery/read/read-assessment.js'
import { watchOn } from '../../console/steps-on.js'

/** The console's watcher on a cluster, with a refresh that no test waits for. */
export function watchedCluster(cluster: Cluster, ports: RecordPorts) {
  const watcher = watchCluster(cluster, { refreshMs: 600_000, fullReadMs: 600_000, clock: monotonicTimers })
  const live = watchOn({ cluster, watcher, ports })
  const stop = (): Promise<void> => {
    watcher.stop()
    return live.stop()
  }
  return { live, stop }
}
