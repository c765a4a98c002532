import { spawnSync } from 'node:child_process'
import { readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { z } from 'zod'
import { codeOf } from '../text/error-text.js'

/** running: that very process lives. elsewhere: another machine (or container), which cannot be asked from here. */
export type HolderState = 'running' | 'gone' | 'elsewhere'

/** Who we are, and whether another one still lives. A port: tests have no second process. */
export interface ProcessTable {
  self(): ProcessIdentity
  stateOf(owner: ProcessIdentity): HolderState
}

/** The processes of this machine; start times from /proc where there is one, else from ps; where neither has them, the pid has to do. */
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
    // Containers may share host name and boot id, and never each other's pids.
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
    // EPERM: it lives, and belongs to someone else.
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

/** When a process was started, to the second, by POSIX systems without /proc (lstart: BSD, macOS, and procps). Null: not reported. */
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

/** Enough to tell whether the process that wrote a journal still runs: a pid alone is used again, also after a restart. */
export const processIdentity = z.object({
  pid: z.int().positive(),
  host: z.string(),
  /** Linux: /proc/sys/kernel/random/boot_id. Null: not reported here. */
  bootId: z.string().nullable(),
  /** Linux: start time in clock ticks since boot (/proc/PID/stat, field 22); elsewhere as ps shows it. Null: not reported here. */
  startTicks: z.string().nullable(),
  /** Linux: the namespace that the pid counts in: a container has its own. Null: not reported here, or by the first release. */
  pidNamespace: z.string().nullable().default(null),
})
export type ProcessIdentity = Readonly<z.output<typeof processIdentity>>
