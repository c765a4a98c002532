import type { NodeExit, NodeMark, SupervisedState } from '../../../kafka/cluster/supervision.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { rolesMarksOf } from '../../controller-only.js'
import type { NodeSettings } from '../../layout.js'
import { quoted, type Shell } from '../../shell.js'
import { dropInsOf, removalText } from './drop-ins.js'
import { exitBeforeHold, runsIn, type UnitRun } from './journal.js'

/** The properties that name the units which stop with this one. */
export const STOPPED_WITH = ['RequiredBy', 'BoundBy', 'ConsistsOf', 'PropagatesStopTo'] as const
/** The properties that name the units which start with this one. */
export const STARTED_WITH = ['Requires', 'Wants', 'BindsTo', 'Upholds'] as const

const PROPERTIES = [
  ...(['LoadState', 'ActiveState', 'SubState', 'Job', 'InvocationID', 'NRestarts', 'Result'] as const),
  ...(['ExecMainCode', 'ExecMainStatus', 'ExecMainExitTimestamp', 'ExecMainStartTimestampMonotonic'] as const),
  ...(['ExecStartPre', 'ExecStart', 'ExecStartPost', 'ExecStop', 'ExecStopPost', 'MainPID'] as const),
  ...(['InactiveExitTimestampMonotonic', 'Transient', 'RemainAfterExit', 'RefuseManualStop'] as const),
  ...(['RefuseManualStart', 'DropInPaths', 'TimeoutStopUSec'] as const),
  ...STOPPED_WITH,
  ...STARTED_WITH,
]
type Property = (typeof PROPERTIES)[number] | 'HostUptime' | 'MayManage' | 'HasHold' | 'HasGuard'

/** What systemd shows of a unit. The commands can hold passwords, so they are never stored or printed. */
export interface UnitFacts {
  readonly name: string
  /** One line for each value of the property. Empty if this version of systemd lacks it. */
  get(property: Property): string
  readonly runs: readonly UnitRun[]
}

/** @throws InputFileError in one line */
export async function readUnit(shell: Shell, name: string): Promise<UnitFacts> {
  const { hold, guard } = dropInsOf(name)
  const script = `show_unit_state ${[name, PROPERTIES.join(), hold, guard].map(quoted).join(' ')}`
  const { status, output } = await shell.run(script, { uses: 'hosts/scripts/systemd.sh' })
  if (status !== 0) throw new InputFileError(`systemd does not answer: systemctl show ${name} failed on its host.`)
  const lines = String(output).split('\n')
  const get = (property: Property): string =>
    lines.flatMap((line) => (line.startsWith(`${property}=`) ? line.slice(property.length + 1) : [])).join('\n')
  return { name, get, runs: runsIn(lines.filter((line) => line.startsWith('{'))) }
}

export function phaseOf({ get }: UnitFacts): SupervisedState['phase'] {
  if (get('SubState').includes('auto-restart')) return 'restarting'
  if (get('ActiveState') === 'deactivating') return 'stopping'
  if (!['inactive', 'failed'].includes(get('ActiveState'))) return 'running'
  return Number(get('Job')) > 0 ? 'restarting' : 'stopped'
}

/** systemd unloads a stopped unit that is not enabled, and only the journal then knows its last run. */
export function runIdOf({ get, runs }: UnitFacts): string | null {
  return get('InvocationID') || (runs.at(-1)?.id ?? null)
}

export function unitStateOf(unit: UnitFacts, settings: NodeSettings): SupervisedState {
  const { name, get } = unit
  const phase = phaseOf(unit)
  const isAlive = phase === 'running' || phase === 'stopping'
  const startedUs = Number(
    get(get('MainPID') === '0' ? 'InactiveExitTimestampMonotonic' : 'ExecMainStartTimestampMonotonic'),
  )
  return {
    name: `unit ${name}`,
    phase,
    runId: runIdOf(unit),
    uptimeMs: isAlive ? Math.max(0, Math.round(Number(get('HostUptime')) * 1000 - startedUs / 1000)) : null,
    restarts: get('NRestarts') === '' ? null : Number(get('NRestarts')),
    lastExit: lastExitOf(unit, isAlive),
    marks: marksOf(unit, settings),
  }
}

function lastExitOf(unit: UnitFacts, isAlive: boolean): NodeExit | null {
  const [{ get, runs }, runId] = [unit, runIdOf(unit)]
  if (isAlive) return runs.findLast(({ id }) => id !== runId)?.exit ?? null
  const beforeHold = get('HasHold') ? exitBeforeHold(runs) : null
  return beforeHold ?? runs.find(({ id }) => id === runId)?.exit ?? shownExitOf(unit)
}

/** The exit without a journal, which only some users may read. It does not show which timeout has expired. */
function shownExitOf({ get }: UnitFacts): NodeExit | null {
  const [, day, time] = /(\S+) (\S+) UTC$/.exec(get('ExecMainExitTimestamp')) ?? []
  if (day === undefined) return null
  return {
    at: new Date(`${day}T${time}Z`),
    // The code 1 is CLD_EXITED. With any other code, the status is a signal.
    status: Number(get('ExecMainStatus')) + (get('ExecMainCode') === '1' ? 0 : 128),
    event: get('Result') === 'oom-kill' ? 'outOfMemory' : null,
  }
}

function marksOf({ name, get }: UnitFacts, settings: NodeSettings): NodeMark[] {
  const { hold, guard } = dropInsOf(name)
  const roles = [
    ...rolesMarksOf(settings).map(({ undo }) => undo),
    ...(get('HasGuard') ? [`${removalText(guard)} Until then, a start that generates the settings fails.`] : []),
  ]
  return [
    ...(get('HasHold') ? [{ kind: 'held', undo: removalText(hold) } as const] : []),
    ...(roles.length > 0 ? [{ kind: 'controllerOnly', undo: roles.join(' ') } as const] : []),
  ]
}
