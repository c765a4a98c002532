import type { Assessment } from '../../../assessment/assessment.js'
import { KILL_AFTER_SECONDS } from '../../../assessment/steps/step.js'
import type { Disks } from '../../../hosts/disks.js'
import { nullIfUnreadable } from '../../../hosts/files.js'
import { activityOn, type ProcessActivity } from '../../../hosts/process-activity.js'
import { pathWord } from '../../../hosts/shell.js'
import { brokerDisksLookup } from '../../../incident/disks/disks.js'
import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import { ownStopOf } from '../../../incident/losses/own-stops.js'
import { nodeNameOf, nodeStateOf } from '../../../incident/nodes/node-state.js'
import { pathOnHost } from '../../../lib/files/host-path.js'
import type { Operator } from '../ports/operator.js'
import { brokerDiskAccess, type DrivePorts } from '../ports/performing.js'

const POLL_MS = 500
/** How long a killed process may take to exit. */
const EXIT_MS = 10_000
/** How long the sync after a stop may take. A disk that hangs must not hold up the recovery. */
const SYNC_MS = 30_000

export type StopPorts = IncidentStores & Pick<DrivePorts, 'hosts' | 'clock'>

/** The stop of one node by a command. */
export interface StopJob {
  readonly assessment: Assessment
  readonly broker: number
  /** Whether the process is killed if it still runs after `KILL_AFTER_SECONDS`. */
  readonly mayKill: boolean
  readonly operator: Pick<Operator, 'stop' | 'progress'>
  runCommand(): Promise<void>
}

/**
 * Stops a node, and records what only this program can know of that stop: that it has killed the process, and that the
 * broker's logs are whole nevertheless.
 */
export async function stopNode(job: StopJob, ports: StopPorts): Promise<void> {
  const { assessment, broker } = job
  const { snapshot, hostsVia } = assessment.reading
  if (hostsVia === undefined) return job.runCommand()
  // A stop can replace the container behind a shell, so the host is reached afresh afterwards.
  const reachHost = () => brokerDiskAccess(ports.hosts, assessment)
  const stop = ownStopOf(broker, snapshot, assessment.incident)
  const boot = stop && (await bootOfServingBroker(reachHost(), job).catch(nullIfUnreadable))
  await (job.mayKill ? stopOrKill(reachHost(), job, ports) : job.runCommand())
  if (stop !== null && boot !== null && (await syncLogs(reachHost(), job, boot).catch(nullIfUnreadable)))
    await record(ports, snapshot.clusterId, { type: 'logsSynced', stop, at: ports.clock.now() })
}

async function processOn(disks: Disks, broker: number): Promise<ProcessActivity | null> {
  return activityOn(disks, (await disks.layoutOf(broker)).logDirs)
}

/**
 * Runs the stop command, and kills the process if it outlasts its time.
 *
 * A shutdown may hang on the same disk as the broker did, or wait for a quorum, and many stop commands wait for it
 * without a limit. Only the process that was seen before the stop is killed, never one that was started since.
 */
async function stopOrKill(disks: Disks, job: StopJob, ports: StopPorts): Promise<void> {
  const { assessment, broker, operator } = job
  const { clock } = ports
  const read = () => processOn(disks, broker).catch(nullIfUnreadable)
  const seen = await read()
  const failed = new AbortController()
  const runs = async (): Promise<boolean> =>
    seen !== null && (await read())?.startTime === seen.startTime && !operator.stop.aborted && !failed.signal.aborted
  const killLate = async (): Promise<boolean> => {
    const dueMs = clock.monotonicMs() + KILL_AFTER_SECONDS * 1_000
    while (await runs()) {
      if (clock.monotonicMs() >= dueMs)
        return (await disks.writerOf(broker).run(`kill -s KILL ${seen?.pid}`)).status === 0
      await clock.sleep(POLL_MS)
    }
    return false
  }
  const killAndRecord = async (): Promise<void> => {
    if (!(await killLate().catch(nullIfUnreadable))) return
    const text = `Killed ${nodeNameOf(assessment, broker)} with SIGKILL, because it had not stopped after ${KILL_AFTER_SECONDS} s.`
    operator.progress({ type: 'note', text })
    await record(ports, assessment.reading.snapshot.clusterId, { type: 'nodeKilled', text, at: clock.now() })
    // A large process takes a moment to exit, and one that is stuck on its disk never does.
    const untilMs = clock.monotonicMs() + EXIT_MS
    while (clock.monotonicMs() < untilMs && (await runs())) await clock.sleep(POLL_MS)
  }
  const killing = killAndRecord()
  const stopping = job.runCommand().catch((error: unknown) => {
    failed.abort()
    throw error
  })
  // A command can fail because of the kill, which must still be recorded.
  await Promise.allSettled([killing, stopping])
  await Promise.all([stopping, killing])
}

/** Identifies the present boot of the node's host. It is empty if the host does not show that. */
async function bootOf(disks: Disks, broker: number): Promise<string> {
  return String((await disks.shellOf(broker).run('cat /proc/sys/kernel/random/boot_id')).output)
}

/**
 * The boot of the host, or null unless a process serves as this broker there. One that is still starting proves nothing,
 * because the metadata may name it as the leader from before a power loss.
 */
async function bootOfServingBroker(disks: Disks, { assessment, broker }: StopJob): Promise<string | null> {
  const state = assessment.reading.snapshot.brokers.find(({ id }) => id === broker)?.state
  const isHung = nodeStateOf(assessment, broker).hang !== null
  const serves = state === 'up' || state === 'fenced' || (isHung && (await disks.processOf(broker)) === 'serving')
  return serves && (await processOn(disks, broker)) !== null ? (await bootOf(disks, broker)) || null : null
}

/**
 * Writes what the stopped broker has left in its host's page cache to disk, so that a later power loss cannot shorten
 * its logs. Returns false if the process still runs, the host has rebooted since `boot`, or the sync has failed.
 */
async function syncLogs(disks: Disks, { assessment, broker }: StopJob, boot: string): Promise<boolean> {
  if ((await processOn(disks, broker)) !== null || (await bootOf(disks, broker)) !== boot) return false
  const { failedDirs } = brokerDisksLookup(assessment.incident)(broker)
  const dirs = (await disks.layoutOf(broker)).logDirs.filter((dir) => !failedDirs.includes(pathOnHost(dir)))
  const script = dirs.map((dir) => `sync_file_system ${pathWord(dir)}`).join(' && ') || 'false'
  const options = { uses: 'disks/scripts/remedy.sh', silenceMs: SYNC_MS } as const
  return (await disks.liveShellOf(broker, 'spare').run(script, options)).status === 0
}
