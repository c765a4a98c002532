import { once } from 'node:events'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import type { Disks } from '../../../src/hosts/disks.js'
import { localFiles } from '../../../src/hosts/local-files.js'
import { Shell } from '../../../src/hosts/shell.js'
import { withHang } from '../../../src/recovery/supervision/sight-node.js'
import { fakeHost } from '../../hosts/fake-nodes.js'

const SILENT_SERVER = `const server = require('net').createServer((socket) => socket.on('error', () => {}))
server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`

/** What the host says of a process whose port answers nothing. A suspended server stands in for a full listener. */
async function hangOf({ accepts = false, fetches = false, showsWork = null as boolean | null }) {
  const { root, write, java } = fakeHost()
  const metadata = write('data/__cluster_metadata-0/0.log')
  await java([], { lock: write('data/.lock') })
  const server = execa(process.execPath, ['-e', SILENT_SERVER], { reject: false })
  const shell = new Shell(['env'], 'the host')
  const appends = setInterval(() => fetches && appendFileSync(metadata, 'x'), 100)
  onTestFinished(() => {
    clearInterval(appends)
    server.kill('SIGKILL')
    shell.close()
  })
  const port = Number(await once(server.stdout, 'data'))
  if (!accepts) server.kill('SIGSTOP')
  const disks = {
    ...localFiles,
    layoutOf: async () => ({ logDirs: [join(root, 'data')] }),
    settingsOf: async () => ({ values: new Map([['listeners', `PLAINTEXT://127.0.0.1:${port}`]]) }),
    shellOf: () => shell,
    liveShellOf: () => shell,
  } as unknown as Disks
  const sighting = { state: null, marks: [], run: { id: '', uptimeMs: 0 }, process: null, logged: [], logAgeMs: null }
  return (await withHang(sighting, disks, 1, { isListed: true, showsWork })).hang
}

test.each([
  ['the cluster shows its work', { showsWork: true }],
  ['no broker answers, and its metadata log grows', { fetches: true }],
])('a broker that takes no new connection does not hang while %s', async (_, signs) => {
  expect(await hangOf(signs)).toBeUndefined()
})

test.each([
  ['the cluster shows that its work has stopped', { showsWork: false, fetches: true }],
  ['no broker answers, and its metadata log stands still', {}],
])('a broker that takes no new connection hangs if %s', async (_, signs) => {
  expect(await hangOf(signs)).toContain('takes no new connection')
})

test('a broker that accepts connections and answers none hangs, although it sends heartbeats', async () => {
  expect(await hangOf({ accepts: true, showsWork: true })).toContain('answers no request')
})
