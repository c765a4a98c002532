import { parseHostPath } from '../lib/files/host-path.js'
import type { Disks } from './disks.js'
import { pathWord } from './shell.js'

/** What /proc shows of a broker's process. */
export interface ProcessActivity {
  /**
   * The start time in clock ticks since boot. It distinguishes two processes, which in a container may have the same
   * id.
   */
  readonly startTime: number
  /** The number of open segments. A start opens every segment, and a clean shutdown closes them one by one. */
  readonly openSegments: number
  readonly readBytes: number
  readonly isSuspended: boolean
  readonly pid: number
}

/** Reads the first line of a /proc/PID/stat in a script's output. A signal or a debugger can suspend a process. */
export function processStatIn(output: string): Pick<ProcessActivity, 'pid' | 'startTime' | 'isSuspended'> | null {
  const [, pid, state, startTime] = /(\d+) \(.*\) (\S) (?:\S+ ){18}(\d+) /.exec(output) ?? []
  return startTime === undefined
    ? null
    : { pid: Number(pid), startTime: Number(startTime), isSuspended: state === 'T' || state === 't' }
}

/** The process that holds one of these log directories of one machine. Null if /proc shows none. @throws HostError */
export async function activityOn(disks: Disks, logDirs: readonly string[]): Promise<ProcessActivity | null> {
  const locks = logDirs.map((dir) => pathWord(`${dir}/.lock`)).join(' ')
  const shell = disks.liveShellOf(parseHostPath(logDirs[0] ?? '')?.broker ?? null, 'main')
  const output = String((await shell.run(`show_activity ${locks}`, { uses: 'hosts/scripts/node.sh' })).output)
  const stat = processStatIn(output)
  const field = (name: string): number => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(output)?.[1] ?? 0)
  return stat && { ...stat, openSegments: field('segments'), readBytes: field('rchar') }
}

/** The TCP sockets of a broker's network, as /proc/net/tcp lists them. Empty if /proc shows no process. @throws HostError */
export async function socketsOn(disks: Disks, broker: number): Promise<string> {
  const locks = (await disks.layoutOf(broker)).logDirs.map((dir) => pathWord(`${dir}/.lock`)).join(' ')
  return String((await disks.shellOf(broker).run(`show_sockets ${locks}`, { uses: 'hosts/scripts/node.sh' })).output)
}
