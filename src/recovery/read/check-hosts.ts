import { access, constants } from 'node:fs/promises'
import { delimiter, resolve } from 'node:path'
import type { Assessment } from '../../assessment/assessment.js'
import { isInUse } from '../../disks/log-dir/broker-lock.js'
import { metaIn } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { readEnd } from '../../hosts/files.js'
import { assumedText } from '../../hosts/layout.js'
import { pathWord } from '../../hosts/shell.js'
import type { Supervisor } from '../../hosts/supervisor.js'
import { isChange, withCommands } from '../../hosts/supervisors/commands.js'
import { verifyRecovery } from '../../hosts/supervisors/preflight.js'
import { controllersBesideQuorum, type Evidence } from '../../incident/nodes/node-state.js'
import {
  type Broker,
  type ClusterSnapshot,
  isCaughtUpVoter,
  isDedicatedController,
} from '../../kafka/cluster/snapshot.js'
import type { RepairCommands } from '../../kafka/config/profile-schema.js'
import { hostPath, pathOnHost } from '../../lib/files/host-path.js'
import { errorText } from '../../lib/text/error-text.js'
import { nodePlaceOf } from './node-place.js'

export interface HostCheck {
  readonly broker: number
  readonly name: 'shell' | 'settings' | 'directories' | 'lock' | 'log' | 'start' | 'stop'
  /** Null if the thing to check is not configured, or cannot be tested now. */
  readonly works: boolean | null
  readonly detail: string
  /** Set if a failure of this test does not fail the whole check. */
  readonly optional?: true
}

type Result = readonly [works: HostCheck['works'], detail: string]

interface CheckedNode extends Pick<Broker, 'id' | 'state'> {
  /**
   * Set for a controller that only the quorum names. The host prefix may be meant for brokers alone, so the check
   * passes without this node.
   */
  readonly optional?: true
}

/** The brokers, and the dedicated controllers that the supervisor lists or the quorum names. */
export async function nodesToCheck(evidence: Evidence, supervisor: Supervisor): Promise<CheckedNode[]> {
  const { snapshot } = evidence.reading
  const listed = (await supervisor.findNodes())
    .map(({ broker }) => broker)
    .filter((id) => isDedicatedController(id, snapshot))
  const controllers = [...new Set([...listed, ...controllersBesideQuorum(evidence)])].map(
    (id): CheckedNode => ({
      id,
      state: isCaughtUpVoter(id, snapshot) ? 'up' : 'down',
      ...(!listed.includes(id) && { optional: true }),
    }),
  )
  return [...snapshot.brokers, ...controllers]
}

/** Tests what a recovery needs of a node's host. It writes nothing there, and runs none of the profile's commands. */
export async function checkHost(
  disks: Disks,
  assessment: Pick<Assessment, 'reading' | 'incident'>,
  { id: broker, state, optional }: CheckedNode,
  commands: RepairCommands | null,
  supervisor: Supervisor,
  readOnly = false,
): Promise<HostCheck[]> {
  const checks: HostCheck[] = []
  const test = async (name: HostCheck['name'], run: () => Promise<Result>): Promise<boolean> => {
    const [works, detail] = await run().catch((error: unknown): Result => [false, errorText(error)])
    checks.push({ broker, name, works, detail, ...(optional && { optional }) })
    return works !== false
  }
  const shell = async (): Promise<Result> => [true, `user ${(await disks.shellOf(broker).run('id -u')).output}`.trim()]
  const settings = async (): Promise<Result> =>
    disks.layoutOf(broker).then(async () => [true, assumedText(await disks.settingsOf(broker)) ?? 'as given'])
  const isFound = (await test('shell', shell)) && (await test('settings', settings))
  if (isFound) {
    const { logDirs, serverLog, logCommand } = await disks.layoutOf(broker)
    await test('directories', () => checkDirectories(disks, assessment.reading.snapshot, broker))
    await test('lock', async () => {
      if (state !== 'up') return [null, `the broker is ${state}`]
      if ((await Promise.all(logDirs.map((dir) => isInUse(disks, dir)))).includes(true)) return [true, 'it is visible']
      return [false, 'it is not visible, so this running broker would pass for a stopped one']
    })
    await test('log', async () => {
      if (serverLog === null && logCommand !== null) return [null, 'a command prints it; the command was not run']
      if (serverLog === null) return [null, 'none was found; name it with --server-log']
      const isThere = (await readEnd(disks, serverLog, 1)) !== null
      return [isThere, `${pathOnHost(serverLog)}${isThere ? '' : ' does not exist'}`]
    })
  }
  const supervised = isFound ? await disks.stateOf(broker).catch(errorText) : null
  const place = nodePlaceOf(broker, assessment, typeof supervised === 'string' ? null : supervised)
  for (const name of ['start', 'stop'] as const) {
    await test(name, async () => {
      const kind = name === 'stop' ? 'hold' : name
      const change = withCommands(supervisor, commands).plan(kind, place)
      if (isChange(change) && change.isGiven) return findProgram(change.argv[0])
      // A given command that cannot be filled in fails the check. A change that the supervisor refuses does not.
      if (typeof change === 'string' && change !== supervisor.plan(kind, place)) return [false, change]
      const byHand = `no profile has --repair-${name}, so you would do it by hand`
      if (typeof supervised === 'string') return [null, `${byHand}. ${supervised}`]
      if (change === null) return [null, isFound && supervised === null ? `${byHand}. No systemd unit runs it` : byHand]
      if (typeof change === 'string') return [null, `${byHand}. ${change}`]
      const optIn = change.needsPerson ? '; an unattended run needs --systemd' : ''
      const limit = name === 'stop' && !readOnly ? await verifyRecovery(supervisor, disks, place) : null
      return [true, `through ${supervised?.name ?? 'its supervisor'}${optIn}${limit === null ? '' : `. ${limit}`}`]
    })
  }
  return checks
}

function findProgram(program: string): Promise<Result> {
  const dirs = program.includes('/') ? [''] : (process.env.PATH ?? '').split(delimiter)
  return Promise.any(dirs.map((dir) => access(resolve(dir, program), constants.X_OK))).then(
    () => [true, `${program} was found; the command was not run`],
    () => [false, `${program} was not found on this machine`],
  )
}

async function checkDirectories(disks: Disks, snapshot: ClusterSnapshot, broker: number): Promise<Result> {
  const { logDirs, isComplete } = await disks.layoutOf(broker)
  for (const dir of logDirs) {
    const { status } = await disks
      .shellOf(broker)
      .run(`is_usable_dir ${pathWord(dir)}`, { uses: 'hosts/scripts/node.sh' })
    if (status !== 0) return [false, `${pathOnHost(dir)} is missing, or cannot be read and written`]
    const meta = await metaIn(disks, dir)
    if (meta?.broker === broker && (meta.clusterId ?? snapshot.clusterId) === snapshot.clusterId) continue
    const owner = meta === null ? 'no broker' : `broker ${meta.broker} of cluster ${meta.clusterId}`
    return [false, `${pathOnHost(dir)} belongs to ${owner}`]
  }
  const real = await Promise.all(logDirs.map((dir) => disks.realPath(dir)))
  const reported = snapshot.logDirs?.filter((dir) => dir.broker === broker) ?? []
  for (const { path } of reported) {
    if (real.includes(await disks.realPath(hostPath(broker, path)))) continue
    // A container has its directories under other paths than its host.
    const mayBeMapped = !isComplete && logDirs.length >= reported.length
    return [mayBeMapped ? null : false, `the broker reports ${path}, which the settings do not name`]
  }
  const paths = logDirs.map(pathOnHost).join(', ')
  return reported.length === 0 && !isDedicatedController(broker, snapshot)
    ? [null, `${paths}; the broker reports none to compare`]
    : [true, paths]
}
