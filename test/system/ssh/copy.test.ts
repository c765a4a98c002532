import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { copyLogs } from '../../../src/disks/copy/copy-logs.js'
import { contents, largeSegment, outcomes, segmentName, writeDisks, writeFiles } from '../../disks/copy/disks.js'
import { betweenHosts, place } from '../../disks/copy/places.js'
import { hostsBehind } from '../../hosts/prefixes.js'
import { startSshServer } from './ssh-server.js'

it.each([
  ['source', 1],
  ['target', 2],
])('a copy over ssh survives a cut of the connection to the %s, and is undone', async (_, broker) => {
  const server = await startSshServer()
  onTestFinished(() => server.stop())
  const { root, source, target, folder, request } = await writeDisks({ from: [25, 50] })
  const [name, segment] = [`t-0/${segmentName(25)}`, largeSegment(25, 50, 1_000_000)]
  const others = Object.keys(contents(source)).filter((path) => /^t-0\/.*\.log$/.test(path))
  writeFiles(source, { ...Object.fromEntries(others.map((path) => [path, null])), [name]: segment })
  const old = contents(target)

  const noting = ['sh', '-c', `echo $$ >${root}/ssh-{broker}; exec "$@"`, 'sh', ...server.prefix]
  let isCut = false
  const onProgress = (done: number, total: number) => {
    if (isCut || done < total / 5) return
    isCut = process.kill(Number(readFileSync(join(root, `ssh-${broker}`), 'utf8')), 'SIGKILL')
  }
  await expect(copyLogs(betweenHosts(request, hostsBehind(noting).disks()), { onProgress })).rejects.toThrow(
    `The connection to the host of node ${broker} was lost`,
  )
  await expect.poll(() => existsSync(join(target, 'meta.properties')), { timeout: 30_000 }).toBe(true)
  expect(contents(target)).toMatchObject(old)

  const host = place(() => [...server.prefix])
  expect(outcomes(await host.copyLogs(request))).toEqual(['copied', 'copied'])
  expect(readFileSync(join(target, name)).equals(segment)).toBe(true)
  expect(outcomes(await host.undoCopy(folder))).toEqual(['restored', 'restored'])
  expect(contents(target)).toEqual(old)
})
