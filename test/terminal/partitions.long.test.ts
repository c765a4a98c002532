import { afterEach, describe, expect, it } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import type { ProgramOptions, ScreenProgram } from './harness/screen-program.js'
import { moveTo, type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// Partitions and Compare in a real pty. Neither screen writes to the cluster.

let night: SimulatedConsoles
afterEach(async () => {
  expect(night.writes()).toEqual([])
  await night.stop()
})

async function open(options: ProgramOptions = {}, ...flags: string[]): Promise<ScreenProgram> {
  const { events: _, ...scenario } = loadNamedScenario('night-shift')
  night = await simulatedConsoles(scenario)
  const screen = await night.open({
    ...options,
    args: ['--bootstrap-server', night.simulator.bootstrapServers, ...flags],
  })
  await screen.waitFor(/^> +ledger-0 +stop broker 6 first/m)
  return screen
}

/** Waits for a text that may be wrapped. */
const says = (screen: ScreenProgram, text: string): Promise<unknown> =>
  screen.waitFor((lines) => lines.join(' ').replace(/\s+/g, ' ').includes(text))

async function compareOrders(): Promise<ScreenProgram> {
  const screen = await open({ columns: 120, rows: 40 })
  screen.send('s')
  await screen.waitFor('by name')
  await moveTo(screen, /^> +orders-0 /)
  screen.send('\r')
  await screen.waitFor('partition 14 of 17')
  return screen
}

describe('Partitions', () => {
  it.each([
    [80, 24],
    [120, 40],
    [60, 20],
  ])('at %ix%i has the alarm, the counts, the worst partition, and that nothing was sent', async (columns, rows) => {
    const screen = await open({ columns, rows })
    await says(screen, '! Broker 6 (127.0.0.1) is up with an EMPTY log')
    await says(screen, '16 OFFLINE of 74, in 6 topics')
    await says(screen, 'Nothing has been sent.')
    // On the smallest screen the alarm leaves one line for the summary, and z shows the rest.
    if (columns < 80) screen.send('z')
    await says(screen, '1 partition waiting for a broker to stop, 15 waiting for a broker to start.')
    await says(screen, 'Not checked: brokers 1 and 2, one disk of broker 3.')
    await says(screen, 'Internal: __consumer_offsets 2 (affects consumer groups).')
  })

  it('and Compare say the same in plain ASCII, and esc leads back to the same row', async () => {
    const screen = await open({ env: { NO_COLOR: '1', LANG: 'C' } }, '--ascii')
    await moveTo(screen, /^> +orders-0 /)
    screen.send('\r')
    await screen.waitFor(/4 \(best\) +#+= +12,310.*\n +3 +#+x+ +12,650/)
    await screen.waitFor(/^[\x20-\x7e\n]*$/)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: a colour
    expect(screen.raw).not.toMatch(/\x1b\[(?:\d+;)*(?:3[0-7]|9[0-7])(?:;\d+)*m/)
    screen.resize(59, 19)
    await screen.waitFor('Too small: 59x19')
    screen.resize(80, 24)
    await screen.waitFor('orders-0: no leader')
    screen.send('\x1b')
    await screen.waitFor(/^> +orders-0 /m)
  })

  it('filters by every word of an offline row, also inverted, and o keeps the filter', async () => {
    const screen = await open()
    screen.send('/2 down\r')
    await screen.waitFor('1 of 12 of 74 (filter 2 down)')
    screen.send('o')
    await screen.waitFor('1 of 12 of 16 (filter 2 down)')
    screen.send('/\x15!orders\r')
    await screen.waitFor('of 14 of 16 (filter !orders)')
    screen.send('/\x15for broker 3\r')
    await screen.waitFor(/^> +payments-0 /m)
  })

  it('rolls up by topic and back', async () => {
    const screen = await open()
    screen.send('t')
    await screen.waitFor('Partitions, by topic')
    await moveTo(screen, /^> +orders +2 /)
    screen.send('\r')
    await screen.waitFor(/Partitions of topic orders.* 1 of 3/s)
    screen.send('\x1b')
    await screen.waitFor('Partitions, by topic')
    screen.send('t')
    await screen.waitFor('1 of 17')
  })

  it('keeps marks on their partitions, and neither plans nor opens the neighbour of one that left', async () => {
    // High enough for the notices that the broker's return sets off.
    const screen = await open({ rows: 40 })
    screen.send('o')
    await screen.waitFor('1 of 16')
    for (const name of ['clickstream-57', 'orders-1']) {
      await moveTo(screen, new RegExp(`^> +${name} `))
      screen.send(' k')
      await screen.waitFor(new RegExp(`^>\\* ${name} `, 'm'))
    }
    await night.simulator.apply({ brokerUp: 2 })
    await screen.waitFor('orders-1 left the list')
    screen.send('p')
    await screen.waitFor('None of the 2 marked rows is in this list')
    screen.send('\r')
    await screen.waitFor((lines) => !lines.join(' ').includes('but none in this list'))
    await screen.waitFor('Offline partitions')
  })

  it('plans a waiting partition only after its broker was called gone, by typing', async () => {
    const screen = await open()
    await moveTo(screen, /^> +orders-1 /)
    screen.send(' p')
    await screen.waitFor('Type "gone 2"')
    screen.paste('gone 2')
    screen.send('\r')
    await screen.waitFor('Cancelled')
    screen.send('p')
    await screen.waitFor('Type "gone 2"')
    screen.send('gone 2\r')
    await says(screen, '1 of 17 (marked in partitions); gone 2')
  })
})

describe('Compare', () => {
  it('chooses by hand, refuses a replica that cannot lead, and steps through the list', async () => {
    const screen = await compareOrders()
    await says(screen, 'With a new disk, ')
    screen.send('jc')
    await screen.waitFor('Chosen by hand: broker 3 leads orders-0')
    await screen.waitFor(/^> +3 \(chosen\) /m)
    screen.send('gc')
    await screen.waitFor('Broker 1 cannot be elected')
    await says(screen, 'Chosen by hand: broker 3, which truncates at least 380 committed offsets.')
    screen.send('-')
    await screen.waitFor('This partition is taken out, and no plan includes it.')
    screen.send('=')
    await screen.waitFor((lines) => !/is taken out|\(chosen\)/.test(lines.join(' ')))
    screen.send('n')
    await screen.waitFor('orders-1: no leader')
    screen.send('NN')
    await screen.waitFor('partition 13 of 17')
    screen.send('h')
    await screen.waitFor(/^> +ledger-0 /m)
  })

  it('reads a time only after the answer y, and never where a directory has failed', async () => {
    const screen = await compareOrders()
    screen.send('T')
    await screen.waitFor('This makes broker 4 read 1 log from disk')
    screen.send('y')
    await screen.waitFor((lines) =>
      /last record \S+ \S+ UTC at offset 12,309/.test(lines.join(' ').replace(/\s+/g, ' ')),
    )
    await says(screen, 'broker 3 has a failed log directory (/data/b)')
  })

  it('scrolls its notes, and copies the whole of it as text', async () => {
    const screen = await open()
    screen.send('\r')
    await screen.waitFor('Step 1 decides this partition')
    screen.send('JJJ')
    await says(screen, ', and is not in the open plan.')
    screen.send('y')
    await screen.waitFor('The text is copied')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: OSC 52
    const copied = /\x1b\]52;c;([A-Za-z0-9+/=]+)\x07/.exec(screen.raw)?.[1] ?? ''
    expect(Buffer.from(copied, 'base64').toString()).toMatch(
      /^ledger-0: no leader\n.*\n6 +EMPTY +0 +- +WIPES ALL 48,210 \+ \?\n.*high watermark 48,190/s,
    )
  })
})
