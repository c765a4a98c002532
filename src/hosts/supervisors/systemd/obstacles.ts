import { canSetRoles } from '../../controller-only.js'
import type { NodeSettings } from '../../layout.js'
import type { OwnUnit } from '../../own-unit.js'
import type { ChangeKind } from '../../supervisor.js'
import { STARTED_WITH, STOPPED_WITH, type UnitFacts } from './unit-state.js'

/** A node with the unit that runs it. */
export interface UnitNode {
  readonly broker: number
  readonly settings: NodeSettings
  readonly own: OwnUnit
  readonly unit: UnitFacts
}

/** Without one of these options, Kafka's stop script signals every Kafka process that it finds. */
const STOPS_EVERY_NODE = /^(?!.*--(node-id|process-role)=).*kafka-server-stop/m

/**
 * A clause that says why a change must not be made, or null. Whatever forbids a start also forbids a hold, so that no
 * node is held that this program could not start again.
 */
export function obstacleTo(kind: ChangeKind, { broker, settings, own, unit: { name, get } }: UnitNode): string | null {
  if (!get('MayManage'))
    return `The host prefix may not manage ${name}, which takes root (sudo -n) and a writable /etc/systemd/system`
  if (kind === 'release') return null
  if (get('LoadState') === 'masked') return `The unit ${name} is masked, and this program never removes a mask`
  if (get('LoadState') !== 'loaded') return `systemd cannot load ${name} (${get('LoadState')})`
  if (get('Transient') === 'yes') return `The unit ${name} is transient, so it would be gone after a stop`
  if ([get('RefuseManualStart'), get('RefuseManualStop')].includes('yes'))
    return `The unit ${name} refuses a manual start or stop`
  const [neighbour] = own.neighbours
  if (neighbour !== undefined && STOPS_EVERY_NODE.test(`${get('ExecStop')}\n${get('ExecStopPost')}`))
    return `The unit ${name} runs kafka-server-stop, which would also stop node ${neighbour.id} on the same host`
  const tiedUnits = [...STOPPED_WITH, ...STARTED_WITH].flatMap((property) => get(property).split(' '))
  const tied = own.neighbours.find(({ unit }) => unit !== null && tiedUnits.includes(unit))
  if (tied !== undefined) return `systemd starts or stops node ${tied.id} (${tied.unit}) together with ${name}`
  if (kind === 'startController' && !canSetRoles(settings))
    return `Node ${broker} takes its roles, listeners or directories from --override or a config provider`
  return null
}
