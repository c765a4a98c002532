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
}

/** The process that holds one of these log directories of one machine. Null if /proc shows none. @throws HostError */
export async function activityOn(disks: Disks, logDirs: readonly string[]): Promise<ProcessActivity | null> {
  const locks = logDirs.map((dir) => pathWord(`${dir}/.lock`)).join(' ')
  const shell = disks.liveShellOf(parseHostPath(logDirs[0] ?? '')?.broker ?? null, 'main')
  const output = String((await shell.run(`show_activity ${locks}`, { uses: 'hosts/scripts/node.sh' })).output)
  const startTime = /\) (?:\S+ ){19}(\d+) /.exec(output)?.[1]
  const field = (name: string): number => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(output)?.[1] ?? 0)
  if (startTime === undefined) return null
  return { startTime: Number(startTime), openSegments: field('segments'), readBytes: field('rchar') }
}
