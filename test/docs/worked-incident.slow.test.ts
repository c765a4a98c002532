import { watch } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { demoHosts } from '../../src/cli/tasks/demo-operator.js'
import { startControl } from '../../src/simulator/control/control-server.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../src/simulator/simulator.js'
import { bin } from '../cli/run-main.js'
import { startProgram } from '../terminal/harness/screen-program.js'
import { installIn, root } from './documents.js'
import { fenced } from './reference/markdown.js'

// Types each page's commands into a terminal of 80 columns, and compares what they print. `npm run references` renews the pages.

const PAGE = join(root, 'docs/emptied-leader.md')

/** An `sh` block, followed by the region with its output, or by the `{"prompt": "answer"}` pairs to type. */
const BLOCK = /^(```sh\n([^`]+)```\n)(?:(\n<!-- printed -->\n)[\s\S]*?^<!-- end -->$|\n<!-- typed (\{.*\}) -->$)?/gm
const SIMULATE = /^kafka-recovery simulate --scenario (\S+) --port (\d+) --control-port (\d+)$/m

/** Runs a script to its end, answers its prompts in order, and returns what stays on the terminal. */
async function typed(script: string, answers: Record<string, string>, env: Record<string, string>): Promise<string> {
  const terminal = startProgram('bash', ['-ec', script], { columns: 80, rows: 300, env })
  onTestFinished(() => terminal.dispose())
  for (const [prompt, answer] of Object.entries(answers)) {
    await terminal.waitFor(prompt)
    terminal.send(`${answer}\r`)
  }
  const { code } = await terminal.exited
  expect(code, `${script}\n${terminal.text().trimEnd()}`).toBe(0)
  return terminal.text().trim()
}

/** Replaces the date and the time, which differ between two runs. */
function steady(text: string): string {
  return text.replace(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, '2026-03-14 03:12:00')
}

/** Runs a page's commands, which have to recover the cluster. Each pair of `standIns` is a text of the page and the test's own. */
async function expectPrinted(
  path: string,
  simulator: RunningSimulator,
  standIns: readonly (readonly [shown: string, real: string])[],
  env: Record<string, string>,
): Promise<void> {
  const page = await readFile(path, 'utf8')
  let renewed = page
  for (const [whole, block, script = '', marker, answers = '{}'] of page.matchAll(BLOCK)) {
    if (SIMULATE.test(script)) continue
    const own = standIns.reduce((text, [shown, real]) => text.replaceAll(shown, real), script)
    const output = await typed(own.replace(/^export KAFKA_RECOVERY_HOME=.*$/m, ''), JSON.parse(answers), env)
    const shown = standIns.reduce((text, [shown, real]) => text.replaceAll(real, shown), steady(output))
    if (marker === undefined) continue
    renewed = renewed.replace(whole, () => `${block}${marker}\n${fenced('text', shown)}\n\n<!-- end -->`)
  }

  expect([...simulator.inspect().partitions()].filter(({ leader }) => leader === -1)).toEqual([])
  await expect(renewed, 'the page is out of date: run "npm run references"').toMatchFileSnapshot(path)
}

it('the incident with a replaced disk prints what its page shows', async () => {
  const page = await readFile(PAGE, 'utf8')
  const [, scenario = '', port, controlPort] = SIMULATE.exec(page) ?? []
  // Free ports stand in for those of the page, which may be taken on this machine.
  const simulator = await startSimulator(await loadNamedScenario(scenario))
  onTestFinished(() => simulator.stop())
  const control = await startControl(simulator, 0)
  onTestFinished(() => control.close())
  const home = await mkdtemp('/tmp/tmp.docs')
  onTestFinished(() => rm(home, { recursive: true, force: true }))
  const standIns = [
    ...simulator.bootstrapServers.split(',').map((own, index) => [`127.0.0.1:${Number(port) + index}`, own] as const),
    [`127.0.0.1:${controlPort}`, control.address] as const,
  ]
  const env = { PATH: `${installIn(home, bin)}:${process.env.PATH}`, KAFKA_RECOVERY_HOME: home }

  await expectPrinted(PAGE, simulator, standIns, env)
})

/** The simulated hosts are folders of this machine, so these stand-ins run the remote command here. */
const HOST_PROGRAMS = {
  ssh: 'shift; exec sh -c "$*"',
  sudo: 'shift; exec "$@"',
  // It returns only once the test has started the broker, so that the output does not depend on the machine's load.
  systemctl:
    'cd "$KAFKA_RECOVERY_HOME" && [ "$1" = start ] && touch starting && while [ -e starting ]; do sleep 0.1; done',
}

it('the commands for a dead broker recover it', async () => {
  const scenario = loadNamedScenario('will-not-start')
  const simulator = await startSimulator(scenario)
  onTestFinished(() => simulator.stop())
  const [home, folder] = [await mkdtemp('/tmp/tmp.docs'), await mkdtemp('/tmp/k')]
  for (const made of [home, folder]) onTestFinished(() => rm(made, { recursive: true, force: true }))
  await demoHosts({ simulator, scenario, folder })
  const installed = installIn(home, bin)
  for (const [name, script] of Object.entries(HOST_PROGRAMS))
    await writeFile(join(installed, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  // The broker starts from the files that the remedy has left, and stays down if they still have a fault.
  const watcher = watch(home, async (_, name) => {
    if (name !== 'starting') return
    watcher.close()
    await simulator.loadDisk(1, '/a', join(folder, '1', 'a'))
    await simulator.apply({ brokerUp: 1 })
    await rm(join(home, 'starting'))
  })
  onTestFinished(() => watcher.close())
  // A simulated host has no process or unit that would show the broker's settings and how it starts.
  const prefix = "--host-prefix 'ssh {host} sudo -n'"
  const settings = `--server-properties '${folder}/server-{broker}.properties'`
  const start = "--repair-start 'ssh {host} sudo -n systemctl start kafka'"
  const standIns = [[prefix, `${prefix} ${settings} ${start}`] as const]
  const env = {
    PATH: `${installed}:${process.env.PATH}`,
    KAFKA_RECOVERY_HOME: home,
    SERVERS: simulator.bootstrapServers,
  }
  await expectPrinted(join(root, 'docs/dead-broker.md'), simulator, standIns, env)
})
