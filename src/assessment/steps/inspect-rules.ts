import { hasMountsToRead } from '../../incident/disks/mounts.js'
import { formerVotersOf } from '../../incident/nodes/node-state.js'
import type { Progress } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'
import { hasInspection } from '../../incident/updates/disk-reads.js'
import type { Broker } from '../../kafka/cluster/snapshot.js'
import type { Action, ProposedStep } from './step.js'
import type { BrokerWithDisks, World } from './world.js'

/** Reads a disk mounted here, or runs the profile's inspect command, so that later steps know the broker's logs. */
export function inspectViaMountOrProfileCommand(world: World): ProposedStep | null {
  const [host] = brokersToInspect(world)
  if (host === undefined) return null
  return { action: { kind: 'inspect', broker: host.id, mounts: host.disks.mounts }, partitions: [] }
}

/** The brokers whose disks `inspectViaMountOrProfileCommand` will read, in that order. */
export function brokersToInspect(world: World): BrokerWithDisks[] {
  const hosts = [...world.hosts.values()]
  return hosts.filter(hasMountsToRead).concat(hosts.filter((host) => offersInspectCommand(world, host)))
}

/** Whether a step runs the profile's inspect command, instead of reading a mounted disk. */
export function runsInspectCommand(action: Action): boolean {
  return action.kind === 'inspect' && action.mounts.length === 0
}

/** Whether to offer the profile's inspect command. After a failure, it is offered again only after a new declaration. */
function offersInspectCommand(
  { reading, incident, settled }: World,
  { id, state, disks, isAssumedRead }: BrokerWithDisks,
): boolean {
  if (reading.inspectable?.has(id) !== true || state !== 'down' || settled.has(`inspect-${id}`)) return false
  if (isAssumedRead || disks.mounts.length > 0 || hasInspection(incident.progress, id)) return false
  const declared = disks.pending.findLast(
    (fact) => fact.by === 'operator' && (fact.disks === 'intact' || fact.disks === 'readable'),
  )
  if (declared === undefined) return false
  return !incident.progress.timeline.some(
    ({ at, step }) => step?.kind === 'inspect' && step.broker === id && step.result === 'failed' && at >= declared.at,
  )
}

/** Adds to a reading the ids of the brokers that the profile's inspect command can reach. */
export function withInspectableBrokers(
  reading: Reading,
  progress: Progress,
  canInspect: ((broker: Broker) => boolean) | undefined,
): Reading {
  const brokers = reading.snapshot.brokers.filter(
    (broker) => canInspect?.({ ...broker, host: lastKnownHostname(broker.id, reading, progress) }) === true,
  )
  return brokers.length === 0 ? reading : { ...reading, inspectable: new Set(brokers.map(({ id }) => id)) }
}

/**
 * A node's last known host name, or null. Older clusters report none while a broker is down. A host on which a search
 * has found the node comes first, because the address in the incident state may belong to another node by now.
 */
export function lastKnownHostname(
  broker: number,
  { snapshot, foundHosts, configuredVoters = [] }: Reading,
  progress: Progress,
): string | null {
  const found = foundHosts?.get(broker)
  if (found !== undefined) return found
  const voters = [...(snapshot.quorum?.voters ?? []), ...configuredVoters, ...formerVotersOf(progress)].map(
    ({ id, listeners }) => ({
      id,
      host: listeners?.[0]?.host ?? null,
    }),
  )
  return (
    [...snapshot.brokers, ...progress.brokers, ...(snapshot.nodes ?? []), ...voters].find(
      ({ id, host }) => id === broker && host !== null,
    )?.host ?? null
  )
}
