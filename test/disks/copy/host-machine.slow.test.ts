import { chmodSync, chownSync, existsSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { copyLogs, previewCopy } from '../../../src/disks/copy/copy-logs.js'
import { withHeldDirs } from '../../../src/disks/copy/held-dirs.js'
import { runInProcess } from '../../cli/in-process.js'
import { hostsBehind } from '../../hosts/prefixes.js'
import { contents, offsetsOf, outcomes, tree, writeDisks, writeFiles } from './disks.js'
import { betweenHosts, keptLog, lock, place } from './places.js'

const host = place(() => ['env'])
const [META, HELD] = ['meta.properties', 'meta.properties.held']

describe.runIf(process.platform === 'linux')('a copy to a host', () => {
  it.each(['source', 'target'] as const)('works with the %s on this machine', async (side) => {
    const { source, target, request } = await writeDisks()
    const mixed = { ...betweenHosts(request, host.connect()), [side]: request[side] }
    expect(outcomes(await copyLogs(mixed))).toEqual(['copied', 'copied'])
    expect(tree(join(target, 't-0'))).toEqual(tree(join(source, 't-0')))
  })

  it('holds the broker down while it works, and no longer', async () => {
    const { target, request } = await writeDisks()
    const meta = readFileSync(join(target, META))
    const seen = new Set<string>()
    await host.copyLogs(request, { onProgress: () => seen.add(readFileSync(join(target, META), 'utf8')) })
    expect([[...seen], readFileSync(join(target, META)), existsSync(join(target, HELD))]).toEqual([
      [expect.stringContaining('broker.id=-2')],
      meta,
      false,
    ])
  })

  it('refuses while another copy holds the broker, and leaves that hold', async () => {
    const { target, request } = await writeDisks()
    await withHeldDirs(host.connect(), { broker: 2, dirs: [`broker-2:${target}`] }, async () => {
      const before = tree(target)
      await expect(host.copyLogs(request)).rejects.toThrow(
        /^Another copy or remedy uses .* stop process \d+ on that host/,
      )
      expect(tree(target)).toEqual(before)
    })
  })

  it('exchanges nothing once the broker has taken its lock', async () => {
    const { target, request } = await writeDisks()
    const state = () => [tree(join(target, 't-0')), offsetsOf(target)]
    const before = state()
    const result = await host.copyLogs(request, { onChecked: () => lock(target) })
    expect(outcomes(result)).toEqual(Array(2).fill('refused: broker 2 was started meanwhile'))
    expect(state()).toEqual(before)
  })

  it('exchanges nothing, and keeps both files, if a start script writes a meta.properties', async () => {
    const { target, request } = await writeDisks()
    const [old, meta] = [tree(join(target, 't-0')), tree(target)[META]]
    const onChecked = async () => writeFiles(target, { [META]: 'formatted' })
    await expect(host.copyLogs(request, { onChecked })).rejects.toThrow(/has both meta.properties and .*: keep one/)
    expect(tree(join(target, 't-0'))).toEqual(old)
    expect(tree(target)).toMatchObject({ [META]: 'formatted', [HELD]: meta })
  })

  it.runIf(process.geteuid?.() === 0)("works as the broker's user, and refuses any other user", async () => {
    const { root, target, folder, request } = await writeDisks()
    const old = contents(target)
    for (const name of Object.keys(tree(root))) chownSync(join(root, name), 1234, 567)
    for (const name of Object.keys(tree(root))) chmodSync(join(root, name), name.endsWith('/') ? 0o770 : 0o660)
    chmodSync(root, 0o755)
    const as = (user: number) => place(() => ['setpriv', `--reuid=${user}`, '--regid=567', '--clear-groups'])
    await expect(as(4321).copyLogs(request)).rejects.toThrow(/belongs to user 1234/)
    expect(outcomes(await as(1234).copyLogs(request))).toEqual(['copied', 'copied'])
    expect(keptLog(folder)).toBe(join(folder, 't-0', 'displaced'))
    expect(outcomes(await as(1234).undoCopy(folder))).toEqual(['restored', 'restored'])
    expect(contents(target)).toEqual(old)
  })

  it('is previewed and refused in read-only mode', async () => {
    const { root, request } = await writeDisks()
    const [before, remote] = [tree(root), betweenHosts(request, hostsBehind(['env'], '/none', true).disks())]
    expect((await previewCopy(remote)).partitions).toMatchObject([{ refusal: null }, { refusal: null }])
    await expect(copyLogs(remote)).rejects.toMatchObject({ reason: 'readOnly' })
    expect(tree(root)).toEqual(before)
  })

  it("takes all of the host's log directories, whatever their names", async () => {
    const { root, source, target, request } = await writeDisks()
    const odd = join(root, `a b'$(false)*\n"`)
    renameSync(target, odd)
    const disks = hostsBehind(['env'], odd).disks()
    const result = await copyLogs({ ...request, disks, target: { broker: 2, dirs: ['broker-2:'] } })
    expect(outcomes(result)).toEqual(['copied', 'copied'])
    expect(tree(join(odd, 't-0'))).toEqual(tree(join(source, 't-0')))
  })

  it.each(['finished', 'stopped'])(
    'undo-copy reaches the host, and releases a stale hold of a %s copy',
    async (end) => {
      const { target, folder, request } = await writeDisks()
      const old = contents(target)
      await host.copyLogs(request, end === 'stopped' ? { stop: AbortSignal.abort() } : {})
      renameSync(join(target, META), join(target, HELD))
      const undo = (...words: string[]) => runInProcess(['kafka-recovery', 'undo-copy', folder, '--yes', ...words])
      const reach = ['--host-prefix', 'env', '--host-log-dirs', target]
      await expect(undo()).rejects.toThrow(/node 2 cannot be reached: give --host-prefix/)
      await expect(undo(...reach, '--read-only')).rejects.toMatchObject({ reason: 'readOnly' })
      expect(await undo(...reach)).toMatchObject({
        exit: 0,
        stderr: expect.stringContaining('The undo releases broker 2'),
      })
      expect(contents(target)).toEqual(old)
    },
  )
})
