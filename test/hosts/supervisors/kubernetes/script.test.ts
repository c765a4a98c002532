import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { valuesIn } from '../../../../src/hosts/layout.js'
import { scriptCall } from '../../../../src/hosts/supervisors/kubernetes/script.js'
import { ownFolder } from '../../../cli/harness.js'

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
