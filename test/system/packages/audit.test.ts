import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'

const own = ownFolder()
const BUNDLED = [
  { name: 'old', version: '1.0.0' },
  { name: 'old', version: '2.0.0' },
  { name: '@scope/sound', version: '3.0.0' },
]
const advisory = (id: number, range: string) => [
  { id, title: 'Prototype pollution', url: `https://example.org/${id}`, severity: 'high', vulnerable_versions: range },
]
const KNOWN = { minimist: advisory(1, '<0.2.1') }

/** Audits BUNDLED with the real npm, against a registry on loopback. Without advisories it refuses audits. */
async function audit(advisories: object | null) {
  let asked: unknown
  const registry = createServer(async (request, response) => {
    if (!request.url?.endsWith('/advisories/bulk')) return void response.writeHead(404).end()
    asked = JSON.parse(gunzipSync(await buffer(request)).toString())
    response.writeHead(advisories === null ? 405 : 200).end(JSON.stringify(advisories ?? {}))
  })
  await once(registry.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => registry.close().closeAllConnections())
  const env = {
    npm_config_registry: `http://127.0.0.1:${(registry.address() as AddressInfo).port}`,
    npm_config_noproxy: '127.0.0.1',
    npm_config_cache: own.path('cache'),
  }
  const bill = own.path('sbom.json')
  writeFileSync(bill, JSON.stringify({ components: BUNDLED }))
  return { ...(await execa(process.execPath, ['build/audit.mjs', bill], { env, reject: false })), asked }
}

test('the audit asks about every bundled version, and passes if none has an advisory', async () => {
  const { exitCode, asked } = await audit(KNOWN)
  expect(asked).toMatchObject({ old: ['1.0.0', '2.0.0'], '@scope/sound': ['3.0.0'] })
  expect(exitCode).toBe(0)
})

test('the audit fails for a bundled version with an advisory, and names only that', async () => {
  const { exitCode, stdout } = await audit({ ...KNOWN, old: advisory(2, '<2.0.0') })
  expect([exitCode, stdout.match(/^\S+ [\d.]+(?=:)/gm)]).toEqual([1, ['old 1.0.0']])
})

test.each([
  ['refuses audits', null],
  ['knows no advisories at all', {}],
])('the audit does not pass with a registry that %s', async (_, advisories) => {
  expect((await audit(advisories)).exitCode).toBe(2)
})
