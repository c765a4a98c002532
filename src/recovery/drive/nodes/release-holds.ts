import type { Disks } from '../../../hosts/disks.js'
import type { NodeAddress, Supervisor } from '../../../hosts/supervisor.js'
import { isChange } from '../../../hosts/supervisors/commands.js'
import type { Deployment } from '../../../hosts/supervisors/deployment.js'
import { RELEASE_KIND } from '../../../incident/nodes/restart-holds.js'
import type { IncidentEvent } from '../../../incident/state/event.js'
import { markOf } from '../../../kafka/cluster/supervision.js'
import { answeredWithin, untilStopped } from '../../../lib/deadline.js'
import { errorText } from '../../../lib/text/error-text.js'
import { HOST_PATIENCE_MS } from '../../supervision/supervision-reader.js'
import type { MarkedNode } from '../ports/operator.js'
import { type ChangePorts, performChange } from './perform-change.js'

// A hold is a stop that systemd, Docker or Kubernetes cannot undo by a restart. It is marked on the unit, container or
// pod itself, so any run can find it. Releasing it gives the node back to its supervisor.

export interface ReleasePorts extends ChangePorts {
  read(): Promise<readonly MarkedNode[]>
  /**
   * Records an event in the incident state. Absent while the cluster id is unknown, since there is no such state then.
   */
  readonly record?: (event: IncidentEvent) => Promise<unknown>
}

/**
 * Reads which nodes this program has changed, in this run or an earlier one. A host that does not answer is left out.
 * @param known the nodes to ask beside those that the supervisor lists
 */
export async function readMarkedNodes(
  { supervisor, unnamed = [] }: { readonly supervisor: Supervisor } & Partial<Pick<Deployment, 'unnamed'>>,
  disks: Disks,
  known: readonly NodeAddress[] = [],
): Promise<MarkedNode[]> {
  const addresses = new Map([...(await supervisor.findNodes()), ...known].map((node) => [node.broker, node]))
  const named = [...addresses.values()].map(async ({ broker, host }): Promise<MarkedNode> => {
    const state = await answeredWithin(HOST_PATIENCE_MS.performed, supervisor.stateOf({ broker, host }, disks))
    const release = supervisor.plan('release', { broker, host, logDir: null })
    return { broker, name: `node ${broker}`, marks: state?.marks ?? [], release: isChange(release) ? release : null }
  })
  const others = unnamed.map(({ state: { name, marks }, release = null }) => ({ broker: null, name, marks, release }))
  return [...(await Promise.all(named)), ...others].filter(({ marks }) => marks.length > 0)
}

/**
 * Offers a person to release the holds of a run that cannot go on. An unattended run keeps them, because a released
 * node can lead with a damaged log, and only a person can weigh that against the outage.
 * @returns whether the operator has chosen the release
 */
export async function offerRelease(cause: string, ports: ReleasePorts): Promise<boolean> {
  const { operator } = ports
  if (!operator.takesTimeToAnswer || operator.stop.aborted) return false
  const readHeld = async () => (await untilStopped(ports.read(), operator.stop)).filter((node) => markOf(node, 'held'))
  const shown = (await readHeld()).filter(({ release }) => release !== null)
  if (shown.length === 0) return false
  if ((await operator.confirm({ kind: 'release', cause, nodes: shown, phrase: 'release' })) !== 'yes') return false
  operator.progress({ type: 'reading', text: 'Releasing the holds.' })
  const now = await readHeld()
  const kindsOf = ({ marks }: MarkedNode): string => marks.map(({ kind }) => kind).join()
  // Another run may have gone on meanwhile, and started a temporary controller that the preview did not show.
  for (const node of shown)
    await releaseNode(
      node,
      now.some((other) => other.name === node.name && kindsOf(other) === kindsOf(node)),
      ports,
    )
  return true
}

async function releaseNode(
  { broker, name, release }: MarkedNode,
  isAsShown: boolean,
  ports: ReleasePorts,
): Promise<void> {
  const { operator, clock } = ports
  const title = `Release ${name}.`
  const step = {
    id: `release-${broker}`,
    kind: RELEASE_KIND,
    title,
    reason: 'The run could not go on.',
    broker,
    partitions: [],
  }
  // An incident state that cannot be written may be why the run is stuck, and must not keep the nodes down.
  const note = (result: 'begun' | 'done' | 'failed', text: string) =>
    ports
      .record?.({ type: 'step', step, result, text, at: clock.now() })
      .catch((error: unknown) => operator.progress({ type: 'warning', text: `not recorded: ${errorText(error)}` }))
  operator.stop.throwIfAborted()
  if (!isAsShown || release === null) {
    operator.progress({ type: 'result', isDone: false, text: `The hold of ${name} has changed, and was not released.` })
    return
  }
  await note('begun', [`Releasing ${name}.`, ...release.notes].join(' '))
  // The only command that a release may run is the stop of a temporary controller.
  const failure = await performChange('stop', release, ports).then(() => null, errorText)
  const text = failure === null ? `Released ${name}.` : `The hold of ${name} was not released: ${failure}`
  await note(failure === null ? 'done' : 'failed', text)
  operator.progress({ type: 'result', isDone: failure === null, text })
}
