import { join } from 'node:path'
import { readServerLogEnd } from '../../disks/inspection/read-server-log.js'
import { lastStartInServerLog } from '../../disks/inspection/server-log.js'
import type { StartFailure } from '../../disks/inspection/start-failure.js'
import { type LoggedRun, runsInServerLog } from '../../disks/inspection/start-history.js'
import { entriesIn } from '../../disks/log-dir/entries.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import type { Disks } from '../../hosts/disks.js'
import { nullIfUnreadable, unusable } from '../../hosts/files.js'
import { hangOnHost, SUSPENDED_TEXT } from '../../hosts/hung-process.js'
import { activityOn, processStatIn } from '../../hosts/process-activity.js'
import { pathWord } from '../../hosts/shell.js'
import { SILENCE_MS } from '../../incident/nodes/node-state.js'
import type { NodeProcess } from '../../kafka/cluster/nodes.js'
import { LAUNCH_MS, markOf, type SupervisedState } from '../../kafka/cluster/supervision.js'
import { failureOfStoppedNode } from '../drive/inspection/last-failure.js'
import { readLastStartFromServerLog } from '../drive/inspection/read-last-start.js'

/** What a node's supervisor and its host show at one moment. */
export interface NodeSighting {
  /** Null if the supervisor is unknown. */
  readonly state: SupervisedState | null
  readonly marks: SupervisedState['marks']
  /** The node's present process. Null if none runs. */
  readonly run: { readonly id: string; readonly uptimeMs: number } | null
  /** A sentence with the proof that the process hangs, if there is one. */
  readonly hang?: string
  /** Whether its process is suspended. This is read only if the supervisor is unknown. */
  readonly isSuspended?: boolean
  /** What the locks of its directories show. This and `logged` are read only if the node may be starting. */
  readonly process: NodeProcess | null
  readonly logged: readonly LoggedRun[]
  /** Whether the server log shows that the running broker is loading its logs. */
  readonly isLoading?: boolean
  /** The last failure in a log that marks no starts. Its age is unknown, so it is no evidence of a loop. */
  readonly undatedFailure?: StartFailure | null
  /** Why the node has exited, if its supervisor reports it as stopped and it is not held. */
  readonly failure?: string
  /** How long ago its server log was written, by the host's clock. Null if that is unknown. */
  readonly logAgeMs: number | null
}

/** /proc counts in hundredths of a second, whatever the kernel's own tick is. */
const TICK_MS = 10
const NOTHING_READ = { process: null, logged: [], logAgeMs: null } as const

/** What the cluster shows of a broker that does not answer. */
export interface ClusterSigns {
  /** Whether the controller considers the broker alive. */
  readonly isListed: boolean
  /** Whether the broker still sends heartbeats and replicates, or null if that is unknown (see `showsWorkOf`). */
  readonly showsWork: boolean | null
}

/** Adds `hang` to a sighting if the node's host proves that its process hangs. */
export async function withHang(
  sighting: NodeSighting,
  disks: Disks,
  node: number,
  { isListed, showsWork }: ClusterSigns,
): Promise<NodeSighting> {
  const { run, isLoading, isSuspended } = sighting
  if (run === null || isStartAdvancing(sighting)) return sighting
  if (isSuspended) return { ...sighting, hang: SUSPENDED_TEXT }
  // A starting broker can open its port before it answers, so only a listed broker or an old process is asked.
  const shouldAnswer = !isLoading && (isListed || run.uptimeMs >= LAUNCH_MS)
  const hang = shouldAnswer ? await provenHang(disks, node, showsWork).catch(nullIfUnreadable) : null
  return hang === null ? sighting : { ...sighting, hang }
}

/**
 * Describes the proof of a hang, or returns null. A port that takes no connection is not enough, since a healthy broker
 * at max.connections looks the same. The broker must also have stopped working. If the cluster cannot show that, the
 * node's metadata log does: a working quorum appends to it twice a second.
 */
async function provenHang(disks: Disks, node: number, showsWork: boolean | null): Promise<string | null> {
  const before = showsWork === null ? await metadataBytesOf(disks, node) : null
  const sign = await hangOnHost(disks, node)
  if (sign === null || !sign.mayBeFull) return sign?.text ?? null
  const works = showsWork ?? before !== (await metadataBytesOf(disks, node))
  return works ? null : `${sign.text} Its heartbeat or its replication has stopped too.`
}

async function metadataBytesOf(disks: Disks, node: number): Promise<number> {
  const { logDirs } = await disks.layoutOf(node)
  const entries = await Promise.all(logDirs.map((dir) => entriesIn(disks, join(dir, METADATA_FOLDER))))
  return entries.flat().reduce((sum, { info }) => sum + info.size, 0)
}

/** Asks the supervisor about a node, and reads from its host what that leaves open. @throws InputFileError */
export async function sightNode(disks: Disks, node: number, isServing: boolean): Promise<NodeSighting> {
  const reported = await disks.stateOf(node)
  const marks = reported?.marks ?? []
  // A state without a restart count or a process id comes from `prefixSupervisor`, and only carries marks.
  const state = reported?.restarts == null && reported?.runId == null ? null : reported
  if (isServing) return { state, marks, run: null, ...NOTHING_READ, process: 'serving' }
  if (state === null) {
    const { run, logAgeMs, isSuspended } = await readWithoutSupervisor(disks, node)
    const isRecent = run !== null || (logAgeMs ?? LAUNCH_MS) < LAUNCH_MS
    const progress = isRecent ? await readProgress(disks, node) : NOTHING_READ
    return { state, marks, run, ...progress, logAgeMs, isSuspended }
  }
  const run = state.phase === 'running' ? { id: state.runId ?? '', uptimeMs: state.uptimeMs ?? 0 } : null
  const isRestarted = state.phase !== 'stopped' && state.restarts !== 0
  const progress =
    run !== null || isRestarted || state.phase === 'restarting'
      ? await readProgress(disks, node).catch(nullIfUnreadable)
      : null
  // `RestartTracker` finds the cause for a restarting node, and a held node was stopped on purpose.
  const hasExited = state.phase === 'stopped' && markOf(state, 'held') === null
  const failure = hasExited ? await readFailure(disks, node, state).catch(nullIfUnreadable) : null
  return { state, marks, run, ...NOTHING_READ, ...progress, ...(failure !== null && { failure: failure.text }) }
}

/**
 * A suspended process proves no hang while its start advances. Example: cpulimit slows the loading of the logs with
 * SIGSTOP and SIGCONT. Most sightings find the process suspended, but its server log keeps growing.
 */
function isStartAdvancing({ isLoading, logAgeMs }: NodeSighting): boolean {
  return isLoading === true && logAgeMs !== null && logAgeMs < SILENCE_MS
}

async function readFailure(disks: Disks, node: number, state: SupervisedState): Promise<StartFailure | null> {
  const last = await readLastStartFromServerLog(disks, await disks.logSourcesOf(node))
  return (await failureOfStoppedNode(disks, node, state, last)).failure
}

/** The locks are read first, so that the log has the entries of the process that holds them. */
async function readProgress(
  disks: Disks,
  node: number,
): Promise<Pick<NodeSighting, 'process' | 'logged' | 'isLoading' | 'undatedFailure'>> {
  // A pod whose container has exited gives no shell, but its log still shows why.
  const before = await disks.processOf(node).catch(nullIfUnreadable)
  const log = await readServerLogEnd(disks, await disks.logSourcesOf(node))
  const text = Buffer.isBuffer(log) ? String(log) : ''
  const logged = runsInServerLog(text)
  // Read the locks again. A broker that has just begun to load would otherwise seem to have been killed while loading.
  const process = before === 'stopped' && logged.at(-1)?.stage === 'loading' ? await disks.processOf(node) : before
  const last = lastStartInServerLog(text)
  return {
    process,
    logged,
    // A controller loads its metadata log too, and is no starting broker.
    isLoading: (process === 'starting' || process === 'serving') && last?.loading != null,
    undatedFailure: logged.length > 0 ? null : (last?.failureIfRetried ?? null),
  }
}

async function readWithoutSupervisor(
  disks: Disks,
  node: number,
): Promise<Required<Pick<NodeSighting, 'run' | 'logAgeMs' | 'isSuspended'>>> {
  const [{ file }, { logDirs, serverLog }] = [await disks.settingsOf(node), await disks.layoutOf(node)]
  const script = `show_jvms ${pathWord(file ?? '/')}`
  const output = String((await disks.shellOf(node).run(script, { uses: 'hosts/scripts/jvm.sh' })).output)
  const [now = 0, uptime = 0] = output.split('\n', 2).map((line) => Number.parseFloat(line))
  const stat = processStatIn(output) ?? (await activityOn(disks, logDirs))
  const log = serverLog === null ? null : await disks.stat(serverLog).catch(unusable)
  return {
    run: stat && {
      id: String(stat.startTime),
      uptimeMs: uptime * 1_000 - stat.startTime * TICK_MS,
    },
    isSuspended: stat?.isSuspended === true,
    logAgeMs: log === null || Number.isNaN(now) ? null : Math.max(0, now - log.modifiedAt) * 1_000,
  }
}
