import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { open as openFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, onTestFinished, test } from 'vitest'
import { systemCalls } from '../../src/disks/copy/system-calls.js'
import { unwrapped } from '../cli/played.js'
import { salvageFolder } from '../salvage/take/salvage-bench.js'
import { logOn, OUTAGE, onHosts } from './on-hosts.js'
import { PREFIXES } from './prefixes.js'

const IS_ROOT = process.getuid?.() === 0
const DISTANT_SHELL = fileURLToPath(new URL('../bench/distant-shell.mjs', import.meta.url))
const REMEDY = ['recover', '--step', 'remedy-1', '--yes']

type Staged = Awaited<ReturnType<typeof onHosts>>

function withLogs(count: number, prefix: string[]): Promise<Staged> {
  const offline = { assignment: [1], leader: -1, leaderEpoch: 1, isr: [1], logs: { 1: logOn('/b', 3) } }
  const partitions = Array.from({ length: count }, (_, partition) => ({ partition, ...offline }))
  return onHosts({ ...OUTAGE, topics: [{ name: 'orders', partitions }] }, prefix)
}

/** In the order of a remedy. */
function checkpointsOf({ disk }: Staged): string[] {
  const logs = readdirSync(disk.b).filter((name) => name.startsWith('orders-'))
  return logs.sort().map((log) => join(disk.b, log, 'leader-epoch-checkpoint'))
}

function zeroCheckpoints(staged: Staged): void {
  for (const path of checkpointsOf(staged)) writeFileSync(path, Buffer.alloc(60))
}

function giveToRoot({ host, disk }: Staged): void {
  execFileSync('chown', ['-R', '1001:1001', disk.a, join(host, 'server.log')])
  execFileSync('chmod', ['-R', 'go-rwx', disk.b])
}

const zeroed = (staged: Staged): string[] => checkpointsOf(staged).filter((path) => readFileSync(path).includes(0))

function newFolder(suffix: string): string {
  const folder = `${salvageFolder()}-${suffix}`
  mkdirSync(folder, { recursive: true })
  return folder
}

/** A prefix with which a program first runs this script. */
function withHook(program: string, script: string, prefix = ['env']): string[] {
  const bin = newFolder('hook')
  const text = `#!/bin/sh\n${script}\nPATH=\${PATH#*:} exec ${program} "$@"\n`
  writeFileSync(join(bin, program), text, { mode: 0o755 })
  return [...prefix, '/bin/sh', '-c', `PATH=${bin}:$PATH exec "$0"`]
}

const DAMAGES = { 'damaged checkpoints': zeroCheckpoints, ...(IS_ROOT && { 'files of another user': giveToRoot }) }

test.each(Object.entries(DAMAGES))('with %s, ten times the logs take about as many round trips', async (_, damage) => {
  const roundsWith = async (count: number): Promise<number[]> => {
    const reports = newFolder('rounds')
    const staged = await withLogs(count, [process.execPath, DISTANT_SHELL, '0', join(reports, 'of')])
    const rounds = async (args: string[], done: RegExp): Promise<number> => {
      expect(unwrapped((await staged.run(...args)).stdout)).toMatch(done)
      // Each broker's shell has a report, and the shells work side by side.
      const shells = readdirSync(reports).map((name) => join(reports, name))
      const found = shells.map((report) => Number(readFileSync(report, 'utf8')))
      for (const report of shells) rmSync(report)
      return Math.max(...found)
    }
    damage(staged)
    return [
      await rounds(['recover', '--step', 'inspect-1'], /have faults/),
      await rounds(REMEDY, new RegExp(`Made .* Read ${count} logs`)),
      await rounds(['undo-remedy', staged.remedyFolder(), '--yes'], /Undid/),
    ]
  }
  const [few, many] = [await roundsWith(40), await roundsWith(400)]
  for (const [index, rounds] of many.entries()) expect(rounds, `${many} and ${few}`).toBeLessThan(1.25 * few[index]!)
})

describe.each(PREFIXES)('a remedy of many files with %s', (_, prefix) => {
  test('ends at the first move whose target exists, and names it', async () => {
    const hook =
      'case $1 in */orders-11/*point) echo other >"$1.new"; /bin/mv "$@" && exec /bin/mv "$1.new" "$1";; esac'
    const staged = await withLogs(300, withHook('mv', hook, prefix()))
    zeroCheckpoints(staged)
    const all = checkpointsOf(staged)
    const at = all.findIndex((path) => path.includes('/orders-11/'))
    await staged.run('recover')
    expect(unwrapped((await staged.run(...REMEDY)).stdout)).toContain(`Could not write ${all[at]}: ${all[at]} exists.`)
    expect([readFileSync(all[at]!, 'utf8'), zeroed(staged)]).toEqual(['other\n', all.slice(at + 1)])
  })

  test.each([
    ['cannot be given its owner', 'chown', 'case $* in *orders-7/*) echo refused; exit 1;; esac', 'refused'],
    [
      'does not read back',
      'sync',
      'for f; do case $f in *orders-7/*) echo >"$f";; esac; done',
      'it does not read back',
    ],
  ])('changes nothing if a new file %s', async (_, program, hook, cause) => {
    const staged = await withLogs(20, withHook(program, hook, prefix()))
    zeroCheckpoints(staged)
    const damaged = staged.dirs()
    await staged.run('recover')
    const said = unwrapped((await staged.run(...REMEDY)).stdout)
    expect(said).toContain(`Could not write ${staged.disk.b}/orders-7/leader-epoch-checkpoint: ${cause}`)
    expect(staged.dirs()).toEqual(damaged)
  })

  test.runIf(process.platform === 'linux').each([
    ['a new lock file', false],
    ['the lock file that was there', true],
  ])('ends before the next move once a broker takes %s', async (_, isThere) => {
    const signals = newFolder('signals')
    const wait = `: >${signals}/moving; until [ -e ${signals}/locked ]; do sleep 0.01; done`
    const staged = await withLogs(20, withHook('mv', `case $1 in */orders-0/*.remedy-*) ${wait};; esac`, prefix()))
    const lock = join(staged.disk.b, '.lock')
    if (isThere) writeFileSync(lock, '')
    zeroCheckpoints(staged)
    await staged.run('recover')
    const remedy = staged.run(...REMEDY)
    await expect.poll(() => existsSync(join(signals, 'moving'))).toBe(true)
    const handle = await openFile(lock, 'a+')
    onTestFinished(() => handle.close())
    systemCalls().tryLock(handle.fd)
    writeFileSync(join(signals, 'locked'), '')
    expect(unwrapped((await remedy).stdout)).toMatch(
      /Could not move out \S+orders-1\/\S+ broker 1 was started meanwhile/,
    )
    expect(zeroed(staged)).toHaveLength(19)
  })
})
