import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { STRIMZI } from '../../../../src/hosts/image-layouts.js'
import { valuesIn } from '../../../../src/hosts/layout.js'
import { TWIN_SETTINGS } from '../../../../src/hosts/node-process.js'
import { ownScriptCall } from '../../../../src/hosts/supervisors/kubernetes/held-pod.js'
import { ownContainer } from '../../../../src/hosts/supervisors/kubernetes/own-containers.js'
import { scriptCall } from '../../../../src/hosts/supervisors/kubernetes/script.js'
import { expandReferences } from '../../../../src/hosts/supervisors/kubernetes/variables.js'
import { ownFolder } from '../../../cli/harness.js'
import { apache } from '../../../guest/kubernetes/stateful-sets.js'
import { described } from './described.js'

const { path } = ownFolder()
const run = async (...call: Parameters<typeof scriptCall>) => (await execa('sh', scriptCall(...call).slice(1))).stdout

it.each(['\n', '\r\n'])('shows the settings of a running Kafka only, and no credential (%j)', async (end) => {
  const processes = path(`proc${end.length}`)
  mkdirSync(`${processes}/7`, { recursive: true })
  symlinkSync('/', `${processes}/7/root`)
  symlinkSync(processes, `${processes}/7/cwd`)
  const lines = [
    '# hidden',
    'sasl.jaas.config=A \\',
    ' user_a="hidden";',
    'ssl.key.password = hidden',
    'log.dirs=/a,\\',
    ' /b',
    'node.id=1',
  ]
  writeFileSync(`${processes}/file`, lines.join(end))
  writeFileSync(`${processes}/7/cmdline`, 'java\0kafka.tools.StorageTool\0file\0')
  expect(await run('show_running_settings', processes)).toBe('')

  writeFileSync(
    `${processes}/7/cmdline`,
    'java\0kafka.Kafka\0file\0--override\0node.id=2\0--override=a.secret=hidden\0',
  )
  const output = await run('show_running_settings', processes)
  expect(output).not.toContain('hidden')
  expect(Object.fromEntries(valuesIn(output, ''))).toMatchObject({ 'log.dirs': '/a,/b', 'node.id': '2' })
})

it.each([
  ['echo old', 'echo new', 'old\nnew'],
  ['echo old', 'echo old', 'old'],
  ['false', 'echo new', 'new'],
  ['echo old', 'false', 'old\n'],
])('joins the logs "%s" and "%s"', async (previous, present, expected) => {
  expect(await run('show_pod_logs', 'sh', '-c', `if [ $0 = --previous ]; then ${previous}; else ${present}; fi`)).toBe(
    expected,
  )
})

it("gives Strimzi's temporary controller new stores, and their password", async () => {
  const [startScript, script, folder] = [path('start.sh'), path('image/prepare.sh'), path('stores')]
  for (const dir of [path('image'), folder]) mkdirSync(dir)
  writeFileSync(`${folder}/keys`, 'lost\n')
  writeFileSync(path('image/folder'), folder)
  writeFileSync(script, '#!/bin/sh\necho "$CERTS_STORE_PASSWORD" >>"$(cat folder)/keys"', { mode: 0o755 })
  writeFileSync(startScript, '#!/bin/sh\necho "$CERTS_STORE_PASSWORD"', { mode: 0o755 })
  const layout = { ...STRIMZI, startScript, stores: [script, folder] as const }
  const name = `test-${process.pid}`
  const { command = [] } = ownContainer({ ...described(apache('shop'))[0]!, layout }, 'controller', name)
  const words = command.map((word) => (word === TWIN_SETTINGS ? path('settings') : expandReferences(word, new Map())))
  await execa('sh', ownScriptCall(name, 'request_start').slice(1), { input: '#end\n' })
  const { stdout: password } = await execa('sh', words.slice(1))
  expect(password).toMatch(/^\w{32}$/)
  expect(readFileSync(`${folder}/keys`, 'utf8')).toBe(`${password}\n`)
})
