import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterEach, expect, inject, it } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { type ScreenProgram, startProgram } from './harness/screen-program.js'
import { type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// The Recovery screen in a pty: Enter and the typed texts alone finish a recovery, and nothing is sent without them.

const flat = (lines: readonly string[]) => lines.join(' ').replace(/\s+/g, ' ')
const ends: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

async function night(name: string): Promise<SimulatedConsoles> {
  const { events: _, ...scenario } = loadNamedScenario(name)
  const started = await simulatedConsoles(scenario)
  ends.push(() => started.stop())
  return started
}

/** Presses Enter once the step is next. */
async function take(screen: ScreenProgram, title: string): Promise<void> {
  await screen.waitFor(new RegExp(`^> +\\d+ +ready +${title}`, 'm'))
  screen.send('\r')
}

it("finishes the default demo with Enter, the typed texts and the profile's commands", async () => {
  const { home } = await night('emptied-leader')
  const bin = join(inject('packageRoot'), 'bin/kafka-recovery.js')
  const program = [bin, 'demo', '--refresh-ms', '300']
  const screen = startProgram(process.execPath, program, { env: { KAFKA_RECOVERY_HOME: home } })
  ends.push(() => screen.dispose())
  await screen.waitFor('DO NOW')
  screen.send(':recovery\r')
  const next = (lines: readonly string[]) => /^> +(\d+ +ready .*|No step is left)/m.exec(lines.join('\n'))?.[1] ?? null
  const asked = (lines: readonly string[]) => /^Type(: .*| one of)/m.exec(lines.join('\n'))?.[1]?.trim() ?? null
  const typed: string[] = []
  for (let step = next(await screen.waitFor((lines) => next(lines) !== null)); step !== 'No step is left'; ) {
    expect(typed.length, typed.join()).toBeLessThan(25)
    const taken = step
    screen.send('\r')
    for (let last: string | null = null; step === taken; ) {
      const lines = await screen.waitFor((now) =>
        asked(now) === null ? ![null, taken].includes(next(now)) : asked(now) !== last,
      )
      last = asked(lines)
      if (last === null) step = next(lines)
      else {
        typed.push(last === 'one of' ? 'intact' : last.slice(2))
        // The repair on the host, which no command of the profile does.
        if (typed.at(-1) === 'start broker 3') {
          const [, control = ''] = /--control (\S+)/.exec(flat(lines)) ?? []
          await execa(process.execPath, [bin, 'simulate-control', '--control', control, 'repair-dir', '3', '/data/b'])
        }
        screen.send(`${typed.at(-1)}\r`)
      }
    }
  }
  expect(typed.join()).toMatch(/^stop broker 6,.*intact,.*elect 1 demo,.*start broker 6,.*produce \d+ demo/)
  await screen.waitFor('No step is left.')
  await screen.waitFor('[1]Partitions 0')
})

it('says what to do on the host, and sends nothing that is unconfirmed or outdated', async () => {
  const started = await night('emptied-leader')
  const phrase = `elect 1 ${started.simulator.clusterId}`
  const screen = await started.open({ columns: 100, rows: 30 })
  screen.send('!')
  await take(screen, 'Stop broker 1')
  await screen.waitFor('Do this yourself now. Its host is 127.0.0.1.')
  await started.simulator.apply({ brokerDown: 1 })

  await take(screen, 'Save')
  await take(screen, 'Elect')
  await screen.waitFor(/PARTITION +LEADER +CUT/)
  await screen.waitFor((lines) => flat(lines).includes(`Type: ${phrase}`))
  screen.send('elect\r')
  await screen.waitFor('Cancelled')
  await take(screen, 'Elect')
  await screen.waitFor((lines) => flat(lines).includes(`Type: ${phrase}`))
  await started.simulator.apply({ brokerUp: 1 })
  screen.send(`${phrase}\r`)
  await screen.waitFor((lines) => flat(lines).includes('has changed since the preview, and nothing was sent'))
  expect(started.writes()).toEqual([])
})

it('records a declaration, refuses another word, and writes nothing when read-only', async () => {
  const started = await night('longest-is-not-best')
  const screen = await started.open({ args: ['--bootstrap-server', started.simulator.bootstrapServers, '--read-only'] })
  screen.send('!')
  await take(screen, 'Save')
  await take(screen, 'Declare the state of the disks of broker 3')
  await screen.waitFor(/gone +neither broker nor data will return/)
  screen.send('lost\r')
  await screen.waitFor('Nothing was recorded')
  await take(screen, 'Declare')
  await screen.waitFor('Type one of')
  screen.send('gone\r')
  await screen.waitFor('Recorded: broker 3 gone.')
  await take(screen, 'Elect')
  await screen.waitFor(/read-only/)
  expect(started.writes()).toEqual([])
  const files = readdirSync(started.home, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /incident-.*json$/.test(name),
  )
  expect(files.map((name) => readFileSync(join(started.home, name), 'utf8')).join()).toContain(
    'Declared: broker 3 gone.',
  )
})
