import { lookAt } from '../../incident/disks/host-reads.js'
import { stopsAndStartsOf } from '../../incident/nodes/restart-holds.js'
import { emptiedAmong } from '../../incident/origin/log-origin.js'
import type { HostRead, Progress } from '../../incident/state/progress.js'
import { type ReplicaLog, replicaLogOf } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { startOrRepairStep } from './broker-rules.js'
import { manualFixBeforeStart } from './host-rules.js'
import type { Action, ProposedStep } from './step.js'
import { stepKey } from './step-key.js'
import type { World } from './world.js'

/** ZooKeeper drops the registration of a killed broker within this time, unless its maxSessionTimeout was raised. */
const SESSION_MS = 40_000

/**
 * Starts one broker of a cluster in ZooKeeper mode, in which none answers. Only a running broker shows the partitions.
 *
 * That start truncates nothing, because the broker has no one to follow. It leads wherever it is in the ISR, so the
 * broker whose logs lack the fewest offsets goes first. Example: the log ends at 90 on broker 1, and at 100 on broker 2.
 * If broker 1 led, offsets 90-99 would have to be saved from the other disk, and would return at new offsets.
 *
 * A failed start only breaks a tie, until the failures have outlasted a session: a killed broker exits with NodeExists for
 * as long as its old registration lives, and that is no reason to let a shorter log lead.
 */
export function startFirstBroker(world: World): ProposedStep | null {
  const { progress } = world.incident
  const stopped = [...world.hosts.values()].filter(({ state, disks }) => state === 'down' && disks.returns)
  // The logs are those of the last inspection of all directories (null) on each host.
  const read = stopped.map((host) => ({ host, look: lookAt(progress, host.id, null) }))
  const lacked = offsetsLackedBy(read.map(({ host, look }) => [host.id, look?.logs ?? []]))
  const ranked = read.map(({ host, look }) => {
    const { logs = [], faults = [] } = look ?? {}
    const question = questionAboutBlankDirs(host.id, look)
    // A broker creates its missing logs empty, and nothing shows which ones are missing.
    const mayLackLogs =
      look?.logs === undefined ||
      question !== null ||
      world.declared.emptied.has(host.id) ||
      faults.some(({ code }) => code === 'unformatted' || code === 'noDirectory')
    const failedMs = failingForMs(progress, host.id)
    const keepsFailing = (failedMs ?? 0) > SESSION_MS
    const order = [mayLackLogs, keepsFailing, lacked.get(host.id) ?? 0, failedMs !== null, -logs.length]
    return { host, question, order: order.map(Number) }
  })
  const [first] = ranked.sort((a, b) => a.order.map((value, index) => value - (b.order[index] ?? 0)).find(Boolean) ?? 0)
  if (first === undefined) return null
  const { host, question } = first
  if (question !== null && host.disks.pending.length === 0 && !world.settled.has(stepKey(question)))
    return { action: question, partitions: [] }
  return manualFixBeforeStart(world, host) ?? startOrRepairStep(world, host)
}

/**
 * The question about a broker that has a directory without a log, or null. Only the operator knows whether that disk is
 * unused, new or not mounted. After the start, the logs that Kafka creates there would look as if no one had written to them.
 */
function questionAboutBlankDirs(broker: number, { logs, blankDirs }: Partial<HostRead> = {}): Action | null {
  const question = { kind: 'declare', broker, question: 'down', logDir: null } as const
  if (logs?.length === 0) return question
  return blankDirs === undefined ? null : { ...question, blankDirs }
}

/** The time from a broker's first failed start to its last one, since it last ran. Null unless its last start has failed. */
function failingForMs(progress: Progress, broker: number): number | null {
  const entries = stopsAndStartsOf(progress, broker)
  const last = entries.at(-1)
  if (last?.step?.result !== 'failed') return null
  const served = entries.findLastIndex(({ step }) => step?.kind === 'start' && step.result === 'done')
  const first = entries.slice(served + 1).find(({ step }) => step?.result === 'failed') ?? last
  return last.at.getTime() - first.at.getTime()
}

/**
 * How many offsets of the best logs each broker lacks. The best log has the newest epoch, unless it began again on a new
 * disk. Example: broker 1 has offsets 0-119 of epoch 0. Broker 2 was elected at offset 90, and has 90-99 of epoch 1.
 * Broker 1 lacks those 10 offsets, although its log is longer.
 */
function offsetsLackedBy(looks: readonly (readonly [number, NonNullable<HostRead['logs']>])[]): Map<number, number> {
  const byPartition = new Map<string, ReplicaLog[]>()
  for (const [broker, logs] of looks) {
    for (const { end, epochs = [], ...partition } of logs) {
      const offsets = { logStartOffset: epochs[0]?.startOffset ?? 0, logEndOffset: end, epochs }
      addTo(
        byPartition,
        partitionName(partition),
        replicaLogOf(broker, null, { ...offsets, highWatermark: null, sizeBytes: null }),
      )
    }
  }
  const lacked = new Map<number, number>()
  for (const logs of byPartition.values()) {
    const emptied = emptiedAmong(logs.map((log) => ({ log, isRefilled: false })))
    const originals = logs.filter(({ broker }) => !emptied.includes(broker))
    const hasEpochs = originals.every(({ epochs, logEndOffset }) => epochs.length > 0 || logEndOffset === 0)
    const epochOf = ({ epochs }: ReplicaLog): number => (hasEpochs ? (epochs.at(-1)?.epoch ?? -1) : -1)
    const [best] = originals.toSorted((a, b) => epochOf(b) - epochOf(a) || b.logEndOffset - a.logEndOffset)
    if (best === undefined) continue
    for (const log of logs) {
      const agreedUpTo = epochOf(log) === epochOf(best) ? best.logEndOffset : (best.epochs.at(-1)?.startOffset ?? 0)
      const shared = emptied.includes(log.broker) ? 0 : Math.min(log.logEndOffset, agreedUpTo)
      lacked.set(log.broker, (lacked.get(log.broker) ?? 0) + best.logEndOffset - shared)
    }
  }
  return lacked
}

/**
 * Waits for each broker that does not answer although its port is open. It may be serving, so no other may start yet.
 */
export function awaitBrokerWithOpenPort({ hosts }: World): ProposedStep[] {
  return [...hosts.values()].flatMap(({ id, state }) =>
    state === 'unreachable' ? { action: { kind: 'wait', until: 'answers', broker: id }, partitions: [] } : [],
  )
}
