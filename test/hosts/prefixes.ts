import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { onTestFinished } from 'vitest'
import { Hosts } from '../../src/hosts/hosts.js'
import { salvageFolder } from '../salvage/take/salvage-bench.js'

const BUSYBOX = spawnSync('sh', ['-c', 'command -v busybox'], { encoding: 'utf8' }).stdout.trim()

/** Command prefixes that lead to a shell on this machine, by the programs that it has. `.ci/run` installs busybox. */
export const PREFIXES: readonly (readonly [name: string, prefix: () => string[]])[] = [
  ['coreutils', () => ['env']],
  ...(BUSYBOX === '' ? [] : [['busybox alone', busyboxAlone] as const]),
]

/** The same and bash, which is the `sh` of Red Hat's systems. */
export const SHELLS: typeof PREFIXES = [
  ...PREFIXES,
  ...(existsSync('/bin/bash') ? [['bash', () => ['/bin/bash', '--posix', '-s']] as (typeof PREFIXES)[number]] : []),
]

function busyboxAlone(): string[] {
  const bin = `${salvageFolder()}-bin`
  mkdirSync(bin, { recursive: true })
  spawnSync(BUSYBOX, ['--install', '-s', bin])
  return ['env', `PATH=${bin}`]
}

/** Hosts that are closed after the test. */
export function hostsBehind(hostPrefix: readonly string[], hostLogDirs = '/none', readOnly = false): Hosts {
  const hosts = new Hosts({ hostPrefix, hostLogDirs }, readOnly)
  onTestFinished(() => hosts.close())
  return hosts
}
