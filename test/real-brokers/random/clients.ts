import { Auditor } from '../guided/audit.js'
import type { JavaClients } from '../harness/java-clients.js'
import type { Entry } from '../harness/ledger.js'
import type { LiveLoad } from '../harness/live-load.js'
import { until } from '../harness/until.js'
import type { Machines } from './machines.js'
import type { Partition } from './topics.js'

/** Within this time after a recovery, the running producers have to get through again. */
const RESUME_MS = 45_000

export interface ClientCheck {
  /** What was acknowledged before the consumers read. */
  readonly acknowledged: ReadonlyMap<string, readonly Entry[]>
  /** The values that a read_committed consumer gets, for the partitions on which the clients work. */
  readonly served: ReadonlyMap<string, readonly number[]>
  readonly failure: string | null
}

/** Waits until each written partition has acknowledged this many more records. */
export function untilAcknowledged(
  { ledgers }: Pick<LiveLoad, 'ledgers'>,
  records: number,
  deadlineMs: number,
): Promise<void> {
  const wanted = [...ledgers].map(([name, { acknowledged }]) => ({
    name,
    acknowledged,
    total: acknowledged.length + records,
  }))
  const probe = () => {
    const behind = wanted.filter(({ acknowledged, total }) => acknowledged.length < total).map(({ name }) => name)
    return behind.length === 0 ? { done: undefined } : { seen: `none in ${behind.join(' ')}` }
  }
  return until('acknowledgements', probe, { deadlineMs })
}

/** Checks that the running producers go on, and that new clients can write, read and commit in every partition. */
export async function checkClients(
  machines: Machines,
  load: LiveLoad,
  java: JavaClients,
  partitions: readonly Partition[],
): Promise<ClientCheck> {
  const { kafka } = machines
  const view = await machines.view()
  const ledger = () => new Map([...load.ledgers].map(([name, one]) => [name, [...one.acknowledged]]))
  const served = new Map<string, number[]>()
  const offline = partitions.map(({ name }) => name).filter((name) => view.partitions.get(name)?.leader == null)
  if (offline.length > 0) return { acknowledged: ledger(), served, failure: `no leader serves ${offline.join(' ')}` }

  const stalled = await untilAcknowledged(load, 1, RESUME_MS).then(
    () => null,
    (error: Error) => `the running producers ${[error.message, ...load.complaints()].join('; ')}`,
  )
  const acknowledged = ledger()
  const brokers = kafka.brokers.filter(({ id }) => view.serving.has(id))
  const auditor = new Auditor(java, { brokers, describe: (topic) => kafka.describe(topic) })
  for (const { name, topic, partition } of partitions) {
    try {
      served.set(name, (await auditor.probe(topic, partition)).map(Number).filter(Number.isInteger))
    } catch (error) {
      return { acknowledged, served, failure: `new clients fail in ${name}: ${(error as Error).message}` }
    }
  }
  return { acknowledged, served, failure: stalled }
}
