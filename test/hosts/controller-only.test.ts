import { chmodSync, lstatSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { asControllerOnly, canSetRoles, setRoles } from '../../src/hosts/controller-only.js'
import { Hosts } from '../../src/hosts/hosts.js'
import { withOwnRoles } from '../../src/hosts/layout.js'
import { readJavaProperties } from '../../src/kafka/config/java-properties.js'

const valuesOf = (text: string) =>
  new Map([...readJavaProperties(text, 'test').entries].map(([key, { value }]) => [key, value]))

const OWN = [
  'process.roles=broker,controller',
  'controller.listener.names=CONTROLLER',
  'listeners = PLAINTEXT://:9092,\\\n  CONTROLLER://:9093',
  'log.dirs=/a,/b',
]
const OTHERS = [
  'advertised.listeners=PLAINTEXT://kafka-1:9092',
  'advertised.listeners: PLAINTEXT://old:9092',
  'early.start.listeners=PLAINTEXT',
  'ssl.key.password=s\u00e9cret\\\n  listeners=x',
  '# listeners=COMMENT://:1',
  '',
]

test('a controller-only file has no broker setting, and is restored byte for byte', async () => {
  const files = fc
    .tuple(fc.subarray(OTHERS), fc.constantFrom('\n', '\r\n'), fc.constantFrom('', '\n', '\nlast=continued\\'))
    .chain(([others, newline, end]) => {
      const all = [...OWN, ...others]
      const shuffled = fc.shuffledSubarray(all, { minLength: all.length })
      return shuffled.map((lines) => `${lines.join('\n')}${end}`.replaceAll('\n', newline))
    })
  await fc.assert(
    fc.property(files, (text) => {
      const values = valuesOf(text)
      const changed = asControllerOnly(
        text,
        { values, file: null, overridden: [], isControllerOnly: false },
        'broker-1:/m\u00e9ta data',
      )
      const expected = new Map(values)
      for (const key of ['advertised.listeners', 'early.start.listeners']) expected.delete(key)
      expected
        .set('process.roles', 'controller')
        .set('listeners', 'CONTROLLER://:9093')
        .set('log.dirs', '/m\u00e9ta data')
      expect(valuesOf(changed)).toEqual(expected)
      expect(withOwnRoles(changed)).toBe(text)
      expect(valuesOf(withOwnRoles(`${changed}added=meanwhile\n`)).has('process.roles')).toBe(true)
    }),
  )
})

async function node(readOnly = false, sync?: string) {
  const folder = await mkdtemp(join(tmpdir(), 'roles-'))
  const [file, link] = [join(folder, 'real.properties'), join(folder, 'server.properties')]
  const bytes = Buffer.from([...OWN, ...OTHERS].join('\n'), 'latin1')
  writeFileSync(file, bytes)
  chmodSync(file, 0o640)
  symlinkSync(file, link)
  if (sync !== undefined) writeFileSync(join(folder, 'sync'), sync, { mode: 0o755 })
  const hosts = new Hosts(
    { hostPrefix: ['env', `PATH=${folder}:${process.env.PATH}`], serverProperties: link },
    readOnly,
  )
  onTestFinished(async () => {
    hosts.close()
    await rm(folder, { recursive: true })
  })
  return { folder, file, link, bytes, hosts }
}

test("a change of roles keeps the file's link and mode, and the broker's layout", async () => {
  const { folder, file, link, bytes, hosts } = await node()
  const before = await hosts.disks().layoutOf(1)
  for (const _ of ['once', 'again']) await setRoles(hosts.disks(), 1, 'controller')
  expect(valuesOf(readFileSync(file, 'latin1')).get('log.dirs')).toBe('/a')
  expect(await hosts.disks().layoutOf(1)).toEqual(before)
  expect([lstatSync(link).isSymbolicLink(), statSync(file).mode & 0o777]).toEqual([true, 0o640])
  await setRoles(hosts.disks(), 1, 'own')
  expect([readFileSync(file), readdirSync(folder).length]).toEqual([bytes, 2])
})

test.each([
  ['CRLF', /\n/g, '\r\n'],
  ['CR', /\n/g, '\r'],
  ['no final newline', /\n$/, ''],
  ['no empty lines', /\n+/g, '\n'],
  ['blanks around =', /^([\w.]+)=/gm, '$1 = '],
])('the edit is undone after an editor has saved the file with %s', async (_, pattern, replacement) => {
  const { file, bytes, hosts } = await node()
  await setRoles(hosts.disks(), 1, 'controller')
  writeFileSync(file, readFileSync(file, 'latin1').replace(pattern, replacement), 'latin1')
  await setRoles(hosts.disks(), 1, 'own')
  expect(valuesOf(readFileSync(file, 'latin1'))).toEqual(valuesOf(bytes.toString('latin1')))
})

test('the roles are changed on a host whose sync has no -f', async () => {
  const { hosts } = await node(false, '#!/bin/sh\n[ "$1" != -f ]\n')
  expect(await setRoles(hosts.disks(), 1, 'controller')).toBe(true)
})

test('the edit is found as a mark without any stored state, until it is undone', async () => {
  const { hosts, link } = await node()
  await setRoles(hosts.disks(), 1, 'controller')
  expect((await hosts.disks().stateOf(1))?.marks).toEqual([
    { kind: 'controllerOnly', undo: expect.stringContaining(link) },
  ])
  await setRoles(hosts.disks(), 1, 'own')
  expect(await hosts.disks().stateOf(1)).toBeNull()
})

test.each([
  [`\${env:LISTENERS}`, false],
  [`PLAINTEXT://:9092,\${file:/a:controller}`, false],
  [`PLAINTEXT://:9092,CONTROLLER://\${env:HOST}:9093`, true],
])('with the listeners %s, canSetRoles returns %s', (listeners, expected) => {
  const values = valuesOf(OWN.join('\n')).set('listeners', listeners)
  expect(canSetRoles({ values, file: null, overridden: [], isControllerOnly: false })).toBe(expected)
})

test('a read-only session changes no roles', async () => {
  const { file, bytes, hosts } = await node(true)
  await expect(setRoles(hosts.disks(), 1, 'controller')).rejects.toThrow('nothing is changed')
  expect(readFileSync(file)).toEqual(bytes)
})
