import { spawnSync } from 'node:child_process'
import { readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { z } from 'zod'
import { codeOf } from '../text/error-text.js'

/** The state of a lock's process. `elsewhere` means another machine or container, which cannot be checked from here. */
export type HolderState = 'running' | 'gone' | 'elsewhere'

/** Identifies this process, and checks whether another one still runs. Tests supply their own. */
export interface ProcessTable {
  self(): ProcessIdentity
  stateOf(owner: ProcessIdentity): HolderState
}

/**
 * The processes of this machine. Start times come from /proc on Linux, and else from ps. Without one, the pid decides.
 */
export const systemProcesses: ProcessTable = {
  self: () => ({
    pid: process.pid,
    host: hostname(),
    bootId: bootId(),
    startTicks: startOf(process.pid),
    pidNamespace: pidNamespace(),
  }),
  stateOf(owner) {
    if (owner.host !== hostname()) return 'elsewhere'
    const boot = bootId()
    if (boot !== null && owner.bootId !== null && boot !== owner.bootId) return 'gone'
    // Containers may share a host name and boot id, but cannot see each other's pids.
    const namespace = pidNamespace()
    if (namespace !== null && owner.pidNamespace !== null && namespace !== owner.pidNamespace) return 'elsewhere'
    if (!isAlive(owner.pid) || isZombie(owner.pid)) return 'gone'
    const started = startOf(owner.pid)
    if (started !== null && owner.startTicks !== null && started !== owner.startTicks) return 'gone'
    return 'running'
  },
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    // EPERM means that the process exists, and belongs to another user.
    return codeOf(error) !== 'ESRCH'
  }
}

function bootId(): string | null {
  return readOrNull('/proc/sys/kernel/random/boot_id')?.trim() ?? null
}

function pidNamespace(): string | null {
  try {
    return readlinkSync('/proc/self/ns/pid')
  } catch {
    return null
  }
}

function startOf(pid: number): string | null {
  return process.platform === 'linux' ? startTicks(pid) : processStartTimeFromPs(pid)
}

/** A process's start time to the second, for systems without /proc (`lstart` of BSD, macOS and procps), or null. */
export function processStartTimeFromPs(pid: number): string | null {
  const { stdout } = spawnSync('ps', ['-o', 'lstart=', '-p', String(pid)], {
    encoding: 'utf8',
    env: { PATH: process.env.PATH, LC_ALL: 'C', TZ: 'UTC' },
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: 2_000,
  })
  return stdout?.trim() || null
}

/** A killed process keeps its pid until its parent waits for it, and in a container without an init none may. */
function isZombie(pid: number): boolean {
  return statField(pid, 3) === 'Z'
}

function startTicks(pid: number): string | null {
  return statField(pid, 22)
}

/** A field of /proc/PID/stat, numbered as in proc(5). The second, the command, may hold spaces and parentheses. */
function statField(pid: number, field: number): string | null {
  const stat = readOrNull(`/proc/${pid}/stat`)
  if (stat === null) return null
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[field - 3] ?? null
}

function readOrNull(path: string): string | null {
  try {
    return readFileSync(path, 'latin1')
  } catch {
    return null
  }
}

/** Identifies the process that wrote a journal or a lock. A pid alone is not enough, because pids are reused. */
export const processIdentity = z.object({
  pid: z.int().positive(),
  host: z.string(),
  /** From /proc/sys/kernel/random/boot_id. Null except on Linux. */
  bootId: z.string().nullable(),
  /** Clock ticks since boot on Linux (/proc/PID/stat, field 22), and elsewhere the text from ps. Null if unknown. */
  startTicks: z.string().nullable(),
  /**
   * The Linux pid namespace, of which each container has its own. Null if unknown, and in files of the first release.
   */
  pidNamespace: z.string().nullable().default(null),
})
export type ProcessIdentity = Readonly<z.output<typeof processIdentity>>
