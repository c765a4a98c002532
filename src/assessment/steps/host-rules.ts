import { dirsOfTarget } from '../../incident/disks/copies.js'
import { brokerDisksLookup } from '../../incident/disks/disks.js'
import { lookAt } from '../../incident/disks/host-reads.js'
import { isController } from '../../incident/nodes/node-state.js'
import type { HostRead } from '../../incident/state/progress.js'
import {
  canDestroyRecords,
  faultHidesRecords,
  isRemediable,
  type StartFault,
  startsWithoutItsData,
} from '../../incident/state/start-faults.js'
import { hasInspection } from '../../incident/updates/disk-reads.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import { areRolesOpen } from '../../kafka/cluster/snapshot.js'
import { hostPath } from '../../lib/files/host-path.js'
import { neededDownOrFencedBrokers } from './path.js'
import type { ProposedStep } from './step.js'
import { stepKey } from './step-key.js'
import { type BrokerWithDisks, skippedStepBaseIds, type World } from './world.js'

// The rules for stopped brokers whose hosts the program can reach (`hostsVia`). An inspection, or look, reads a
// broker's disks there, and finds the faults that would make its start fail or destroy records. A remedy is the
// program's own fix of a fault. `disks.pending` are the declarations of what became of the disks, which hold until the
// broker has run.

/** Inspects stopped brokers and failed directories on their hosts, if those can be reached, before the operator is asked. */
export function inspectDisksOnHosts(world: World): ProposedStep[] {
  if (world.reading.hostsVia === undefined) return []
  const stopped = neededDownOrFencedBrokers(world).flatMap((host) => inspectStoppedNode(world, host) ?? [])
  const failed = [...world.hosts.values()]
    .filter(({ state }) => state === 'up')
    .flatMap(({ id, failedDirs, disks }) =>
      failedDirs
        .filter((path) => {
          const [last, fact] = [lastLook(world, id, path), disks.pending.find((one) => one.logDir === path)]
          if (fact === undefined) return last === undefined
          // Inspect a directory again after it is declared emptied, because its records may still be readable.
          return fact.disks === 'emptied' && (last === undefined || fact.at > last.at)
        })
        .map((path) => inspectionStep(world, id, path)),
    )
  return [...stopped, ...failed]
}

/** The inspection of a node's disks on its host. Null if the node runs, the last inspection still holds, or no host is reached. */
export function inspectStoppedNode(world: World, host: BrokerWithDisks): ProposedStep | null {
  const isDue = world.reading.hostsVia !== undefined && host.state === 'down' && isToLookAt(world, host)
  return isDue ? inspectionStep(world, host.id, null) : null
}

/** A stopped dedicated controller in the form that these rules take. It is not among the world's hosts, which are brokers. */
export function stoppedControllerOf({ incident }: World, id: number): BrokerWithDisks {
  return { id, state: 'down', disks: brokerDisksLookup(incident)(id), failedDirs: [] }
}

/** Whether the operator has said that a broker or a controller does not return with its metadata log. */
export function isDeclaredLost({ incident, declared }: World, id: number): boolean {
  const { pending } = brokerDisksLookup(incident)(id)
  return (
    declared.emptied.has(id) ||
    pending.some(({ logDir, disks }) => logDir === null && (disks === 'gone' || disks === 'emptied'))
  )
}

/** Whether the operator has answered for a node that cannot be read: its log is lost, or was read on its old disk. */
export function isAccountedFor(world: World, { id, log }: NodeOnHost): boolean {
  const isReadable = brokerDisksLookup(world.incident)(id).pending.some(({ disks }) => disks === 'readable')
  return isDeclaredLost(world, id) || (isReadable && log !== null)
}

/** The question about the disks of a node that the quorum lacks. Null if it runs as a broker, or the operator has answered. */
export function questionAbout(
  world: World,
  { id, isBroker, process, problem }: Pick<NodeOnHost, 'id' | 'isBroker' | 'process' | 'problem'>,
  { isQuorumUp = false } = {},
): ProposedStep | null {
  const action = {
    kind: 'declare',
    broker: id,
    question: 'down',
    logDir: null,
    ofQuorum: isBroker ? 'node' : 'controller',
    ...(isQuorumUp && { isQuorumUp }),
    ...(process === null && problem !== null && { hostProblem: problem }),
  } as const
  const isAnswered = brokerDisksLookup(world.incident)(id).pending.some(({ by }) => by === 'operator')
  return isAnswered || world.hosts.get(id)?.state === 'up' ? null : { action, partitions: [] }
}

/** The fields with which an action names its node, so that `nodeText` can tell a controller from a broker. */
export function nodeOf(world: World, broker: number): { readonly broker: number; readonly isController?: true } {
  return { broker, ...(isController(world, broker) && { isController: true }) }
}

function inspectionStep(world: World, broker: number, logDir: string | null): ProposedStep {
  const look = { logDir }
  return {
    action: { kind: 'inspect', ...nodeOf(world, broker), mounts: [hostPath(broker, logDir ?? '')], look },
    partitions: [],
  }
}

/**
 * The last inspection on the broker's host. It is ignored if the settings for reaching hosts (`hostsVia`) have changed
 * since, because the old ones may have been wrong.
 */
function lastLook({ incident, reading }: World, broker: number, logDir: string | null): HostRead | undefined {
  const last = lookAt(incident.progress, broker, logDir)
  return last?.via === reading.hostsVia ? last : undefined
}

/**
 * Whether to inspect a stopped broker's host. An inspection is repeated after each declaration, which may follow a
 * repair. One made before the controller had fenced the stopped brokers (`isProvisional`) recorded only faults, so it
 * is repeated once they are fenced.
 */
function isToLookAt(world: World, { id, disks, isAssumedRead }: BrokerWithDisks): boolean {
  const { progress } = world.incident
  const { pending, mounts } = disks
  const isGone = pending.some((fact) => fact.logDir === null && fact.disks === 'gone')
  // Inspecting the host would overwrite the recorded paths of a readable old disk or of a copy's target, so such a
  // broker is skipped. A broker with any other mounted disk is still inspected, because a mount does not show the
  // faults of the host.
  const isReadElsewhere =
    (pending.some((fact) => fact.disks === 'readable') || dirsOfTarget(progress, id) !== null) &&
    (hasInspection(progress, id) || mounts.some((path) => !path.startsWith(hostPath(id))))
  if (isAssumedRead || isGone || isReadElsewhere || world.reading.foundHosts?.get(id) === null) return false
  const last = lastLook(world, id, null)
  const isSettled = !areRolesOpen(world.reading.snapshot, id)
  return last === undefined || (last.isProvisional === true && isSettled) || pending.some(({ at }) => at > last.at)
}

/** The faults from the last inspection of a stopped broker that will start again. Empty after a later declaration. */
export function knownStartFaults({ incident }: World, { id, state, disks }: BrokerWithDisks): readonly StartFault[] {
  const last = lookAt(incident.progress, id, null)
  // A step's stop remedies nothing, and only a host is read again after it.
  const isCurrent =
    last !== undefined && !disks.pending.some(({ at, by }) => at > last.at && (by !== 'stop' || last.via !== null))
  return state === 'down' && disks.returns && isCurrent ? last.faults : []
}

/** The `knownStartFaults`, if found with the current `hostsVia`, so that a step can remedy or recheck them. */
function faultsOf(world: World, host: BrokerWithDisks): readonly StartFault[] {
  return lastLook(world, host.id, null) === undefined ? [] : knownStartFaults(world, host)
}

/**
 * Whether a failed directory counts as repaired: its inspection found a fault, and the inspection of the stopped broker
 * found none. The broker's disks must also have a mount, and no declaration other than 'intact'.
 */
export function isFailedDirRemedied(world: World, host: BrokerWithDisks, logDir: string): boolean {
  const isIntact = host.disks.pending.every(({ disks }) => disks === 'intact')
  const [before, after] = [lastLook(world, host.id, logDir), lastLook(world, host.id, null)]
  return isIntact && host.disks.mounts.length > 0 && (before?.faults.length ?? 0) > 0 && after?.faults.length === 0
}

/**
 * Remedies the faults on stopped brokers' disks. This rule precedes any election, because a log that Kafka would not
 * load counts as empty. Automatic remedies run first, since they may also clear the other faults. Each risky remedy is
 * a step of its own.
 */
export function remedyFaults(world: World): ProposedStep[] {
  return [...world.hosts.values()].flatMap((host) => nextRemedyOf(world, host) ?? [])
}

/**
 * The manual fix for a node whose settings name the wrong directory, or null. It precedes the question about the disks,
 * because they look emptied and are not.
 */
export function restoreOfFormerDirectory(world: World, host: BrokerWithDisks): ProposedStep | null {
  return faultsOf(world, host).some(startsWithoutItsData) ? manualFixBeforeStart(world, host) : null
}

export function nextRemedyOf(world: World, host: BrokerWithDisks): ProposedStep | null {
  const restore = restoreOfFormerDirectory(world, host)
  if (restore !== null) return restore
  const faults = faultsOf(world, host)
  const kinds = Map.groupBy(faults.filter(isRemediable), ({ code, accept }) =>
    accept === undefined ? '' : `${code} ${accept}`,
  )
  const remedies = [...kinds]
    .toSorted(([a], [b]) => Number(a !== '') - Number(b !== ''))
    .map(
      ([, alike]): ProposedStep => ({
        action: { kind: 'remedy', ...nodeOf(world, host.id), faults: alike },
        partitions: [],
        accept: alike.slice(0, 1).flatMap(({ accept }) => accept ?? []),
      }),
    )
  const next = remedies.find(({ action }) => !world.settled.has(stepKey(action)))
  // The question about the disks comes before a fix by hand, because its answer may let a step do that work.
  const isAnswered = host.disks.pending.length > 0
  return next ?? (isAnswered && faults.some(faultHidesRecords) ? manualFixBeforeStart(world, host) : null)
}

/**
 * The step that asks for a fix by hand, or null if none is needed. It precedes the start, since a failed start can cost
 * the broker its place in the ELR. A fault that would destroy or hide records needs a fix if its remedy was declined.
 * Without access to the hosts, every known fault needs one.
 */
export function manualFixBeforeStart(world: World, host: BrokerWithDisks): ProposedStep | null {
  const skipped = skippedStepBaseIds(world.incident)
  const isDeclined = (fault: StartFault): boolean =>
    skipped.has(stepKey({ kind: 'remedy', broker: host.id, faults: [fault] }))
  const lacksHostAccess = world.reading.hostsVia === undefined
  const faults = lacksHostAccess
    ? knownStartFaults(world, host)
    : faultsOf(world, host).filter(
        (fault) =>
          !isRemediable(fault) || (isDeclined(fault) && (canDestroyRecords(fault) || faultHidesRecords(fault))),
      )
  const action = { kind: 'fix', ...nodeOf(world, host.id), faults, lacksHostAccess } as const
  if (faults.length === 0 || world.settled.has(stepKey(action))) return null
  if (!mayBeSecuredSinceLook(world, host, faults)) return { action, partitions: [] }
  return world.isForecast ? null : inspectionStep(world, host.id, null)
}

/**
 * Whether a save or an election since the last inspection may have ended these faults. A new inspection then decides,
 * and not the operator. For example, a damaged segment is a fault only while the start would destroy records that are
 * neither saved nor on the leader. A forecast assumes that its earlier steps have secured those records.
 */
function mayBeSecuredSinceLook(world: World, { id }: BrokerWithDisks, faults: readonly StartFault[]): boolean {
  const look = lastLook(world, id, null)
  if (look === undefined || !faults.every(({ endsOnceSecured }) => endsOnceSecured)) return false
  if (world.isForecast) return true
  return world.incident.progress.timeline.some(
    ({ at, step }) => at > look.at && step?.result === 'done' && (step.kind === 'save' || step.kind === 'elect'),
  )
}
