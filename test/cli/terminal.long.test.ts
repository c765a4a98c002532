import { join } from 'node:path'
import { spawn } from '@lydell/node-pty'
import xterm from '@xterm/headless'
import { describe, expect, inject, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { riskText } from '../../src/views/risks.js'
import { ACCEPT_ALL, ACCEPT_LOSS, ownFolder, recovery, simulators, WRITES } from './harness.js'
import { emptiedLeader, rackWithoutPower } from './night.js'

const { Terminal } = xterm
const folder = ownFolder()
const simulated = simulators()

/**
 * A command on a terminal of 80x24, with all that scrolled by. `react` is reported what was written so far, and may type. A line that
 * the terminal had to break is one line here.
 */
async function onTerminal(
  args: readonly string[],
  react: (written: string, type: (keys: string) => void) => void = () => {},
  looks: Record<string, string> = { NO_COLOR: '1' },
): Promise<{ exit: number; written: string; lines: string[] }> {
  // Set by the test runner for itself.
  const { FORCE_COLOR: _, ...env } = process.env
  const screen = new Terminal({ cols: 80, rows: 24, scrollback: 10_000, allowProposedApi: true })
  const terminal = spawn(process.execPath, [join(inject('packageRoot'), 'bin/kafka-recovery.js'), ...args], {
    cols: 80,
    rows: 24,
    name: looks.TERM ?? 'xterm-256color',
    env: { ...env, ...looks },
  })
  let written = ''
  terminal.onData((data) => {
    written += data
    screen.write(data)
    react(written, (keys) => terminal.write(keys))
  })
  const exit = await new Promise<number>((resolve) => terminal.onExit(({ exitCode }) => resolve(exitCode)))
  await new Promise<void>((resolve) => screen.write('', resolve))
  const { active } = screen.buffer
  const lines: string[] = []
  for (let row = 0; row < active.length; row += 1) {
    const line = active.getLine(row)
    const text = line?.translateToString(true) ?? ''
    if (line?.isWrapped === true) lines.push(`${lines.pop() ?? ''}${text}`)
    else lines.push(text)
  }
  screen.dispose()
  return { exit, written, lines: lines.join('\n').trimEnd().split('\n') }
}

/** Answers each question once. */
function answering(answers: Record<string, string>) {
  const open = new Map(Object.entries(answers))
  return (written: string, type: (keys: string) => void) => {
    for (const [question, keys] of open) {
      if (!written.includes(question)) continue
      open.delete(question)
      type(keys)
    }
  }
}

describe('plan and elect on night-shift', () => {
  const { events: _, ...night } = loadNamedScenario('night-shift')
  const REASONS = [
    'committed data is truncated',
    'broker 3 cannot be elected now',
    'broker 3 would lose 5,482',
    'Kafka would make broker 6 leader',
    'broker 6 would lead it',
  ]
  const cancelling = () => answering({ 'at risk: ': '\r', ' risks: ': '\r' })

  test.each(['plan', 'elect --dry-run', 'elect --yes', 'elect'])(
    '%s gives each reason once, on a terminal and in a pipe',
    async (words) => {
      const [command = '', ...flags] = words.split(' ')
      const { server } = await simulated(night)
      const file = folder.path(`once-${command}${flags.join('')}.json`)
      await recovery('plan', '--all-offline-partitions', '--output', file, ...server)
      const args = [command, ...(command === 'plan' ? ['--all-offline-partitions'] : ['--plan', file]), ...flags]
      const texts = [(await onTerminal([...args, ...server], cancelling())).lines.join(' ')]
      // Without a terminal, elect refuses to ask.
      if (command === 'plan' || flags.length > 0) {
        const { stdout, stderr } = await recovery(...args, ...server)
        texts.push(`${stdout} ${stderr}`)
      }
      for (const text of texts) {
        const counts = REASONS.map((reason) => [reason, text.replace(/\s+/g, ' ').split(reason).length - 1])
        expect(counts).toEqual(REASONS.map((reason) => [reason, 1]))
      }
    },
  )
})

describe('the DANGER of status', () => {
  test.each<[string, Record<string, string>, string | null]>([
    ['is bold and red', {}, '\x1b[1m\x1b[38;5;131mDANGER '],
    ['is bold alone with NO_COLOR', { NO_COLOR: '1' }, '\x1b[1mDANGER '],
    ['is bold alone with sixteen colours', { TERM: 'linux' }, '\x1b[1mDANGER '],
    ['is plain on a dumb terminal', { TERM: 'dumb' }, null],
  ])('%s', async (_name, looks, set) => {
    const { server } = await simulated(emptiedLeader())
    const { written } = await onTerminal(['status', ...server], () => {}, { NO_COLOR: '', COLORTERM: '', ...looks })
    expect(written).toMatch(/DANGER /)
    if (set === null) expect(written).not.toContain('\x1b')
    else {
      expect(written).toContain(set)
      // Every row of it, and nothing else: what is set is taken back in its row.
      for (const row of written.split('\r\n')) expect(row.split('\x1b[1m').length).toBe(row.split('\x1b[22m').length)
    }
  })

  test('is plain in a pipe', async () => {
    const { server } = await simulated(emptiedLeader())
    const { stdout, stderr } = await recovery('status', ...server)
    expect(`${stdout}${stderr}`).toContain('DANGER ')
    expect(`${stdout}${stderr}`).not.toContain('\x1b')
  })
})

describe('on a terminal of 80 columns no line is wider, but for names and addresses', () => {
  test.each<[string, object, string[][]]>([
    [
      'a rack without power',
      rackWithoutPower(),
      [
        ['status'],
        ['plan', '--all-offline-partitions'],
        ['plan', '--all-offline-partitions', '--dry-run'],
        ['replicas', '--all-offline-partitions'],
        ['log-dirs'],
        ['check'],
      ],
    ],
    [
      'an emptied leader',
      emptiedLeader(),
      [
        ['status'],
        ['plan', '--all-offline-partitions', '--all', '--dry-run'],
        ['replicas', 'orders-0', 'other-2'],
        ['elect', '--leader', 'orders-0=1', '--leader', 'other-1=3', '--dry-run'],
      ],
    ],
  ])('%s', async (_, scenario, commands) => {
    const { server } = await simulated(scenario)
    for (const args of commands) {
      const { lines } = await onTerminal([...args, ...server])
      expect(lines.length).toBeGreaterThan(3)
      for (const line of lines) {
        if (line.length > 80) expect(line.trim(), `${args.join(' ')}: ${line}`).toMatch(/^\S+( \\)?$/)
      }
    }
  })
})

describe('elect on a terminal', () => {
  test('what stands right above the question are the totals', async () => {
    const { server } = await simulated(rackWithoutPower())
    const file = folder.path('question.json')
    await recovery('plan', '--all-offline-partitions', '--output', file, ...server)
    const { lines, exit } = await onTerminal(
      ['elect', '--plan', file, '--no-salvage', ...ACCEPT_LOSS, ...server],
      answering({ ' risks: ': 'elect 1150 partitions\r' }),
    )
    expect(exit).toBe(1)
    const question = lines.findIndex((line) => line.startsWith('Type "elect 1150 partitions" to accept these 2 risks'))
    const above = lines
      .slice(question - 14, question)
      .join(' ')
      .replace(/ +/g, ' ')
    expect(above).toMatch(/Elect 1,150 partitions on SIMULATED-rack/)
    expect(above).toMatch(/Truncates at least [\d,]+ offsets in .* committed/)
    expect(above).toContain('The recovery steps would not elect these now.')
    expect(above).toMatch(
      /NOT saved .* offsets on .*: leave out --no-salvage to save them.* ! This truncates committed records/,
    )
    // Groups where a script gets each by name, and the sum last.
    expect(lines.join('\n')).not.toMatch(/^audit-\d+: skipped/m)
    expect(lines.join('\n')).toMatch(/\n1,150 elected, 50 skipped in .* s\nDO NOW /)
  })

  test('one phrase accepts all that a choice by hand overrides; another answer ends it', async () => {
    const { server, requests } = await simulated(emptiedLeader())
    const args = ['elect', '--leader', 'other-1=3', ...server]
    const given = await onTerminal(args, answering({ 'to accept these 3 risks: ': 'yes\r' }))
    expect(given.exit).toBe(4)
    const text = given.lines.join(' ').replace(/ +/g, ' ')
    for (const code of ['committedLoss', 'contested', 'betterMissing'] as const)
      expect(text).toContain(riskText(code, Array(1).fill({ topic: 'orders', partition: 0 })))
    expect(text).toContain('the text was "yes", and had to be "elect 1 partition"; nothing was sent')
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
    const all = await onTerminal(args, answering({ 'to accept these 3 risks: ': 'elect 1 partition\r' }))
    expect(all.exit).toBe(0)
  })

  test('skip leaves out the partitions of the risks that --accept lacks, and asks about the rest', async () => {
    const { server } = await simulated(emptiedLeader())
    const leaders = ['--leader', 'other-1=3', '--leader', 'other-0=3']
    const { exit, lines } = await onTerminal(
      ['elect', ...leaders, '--accept', 'betterMissing,committedLoss', ...server],
      answering({ 'to leave out 1 partition at risk: ': 'skip\r', 'Type "elect 1 partition"': 'elect 1 partition\r' }),
    )
    expect([exit, lines.join('\n')]).toEqual([1, expect.stringMatching(/^other-0 +elected.*^1 elected, 1 skipped/ms)])
  })

  test('ctrl-c at the question says that nothing was sent', async () => {
    const { server, requests } = await simulated('three-lags')
    const { exit, lines } = await onTerminal(
      ['elect', '--leader', 'audit-0=1', ...server],
      answering({ 'Type "elect': '\u0003' }),
    )
    expect(exit).toBe(130)
    expect(lines).toContainEqual(
      expect.stringMatching(/^kafka-recovery: stopped by SIGINT before it was confirmed: nothing was sent$/),
    )
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })

  test('ctrl-c while it elects: the message is whole, line wrap stays on, what was left is no failure', async () => {
    const { server } = await simulated(
      rackWithoutPower({ faults: [{ broker: 4, api: 'ElectLeaders', delayMs: 1_500, times: 1 }] }),
    )
    const file = folder.path('interrupted.json')
    await recovery('plan', '--all-offline-partitions', '--output', file, ...server)
    const { exit, written, lines } = await onTerminal(
      ['elect', '--plan', file, ...ACCEPT_LOSS, ...server],
      answering({ ' risks: ': 'elect 1150 partitions\r', ': elect  #': '\u0003' }),
    )
    expect(exit).toBe(130)
    expect(lines.join('\n')).toMatch(
      /^SIGINT: no further batch starts; the running batch is finished and its\n +assignments are restored$/m,
    )
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the sequence that switches line wrap off
    expect(written).not.toMatch(/\u001b\[\?7l/)
    expect(written).toMatch(/ left 50 /)
    expect(written).not.toMatch(/failed \d|NaN|INF/)
    expect(lines.join('\n')).toMatch(/\n1,000 elected, 150 not attempted, 50 skipped in /)
    expect(lines.join('\n')).toMatch(/\nnext: continue with what was not attempted:\n/)
  })
})

describe('salvage produce on a terminal', () => {
  test('wants the number of records and the cluster typed, and sends nothing for another text', async () => {
    const { server, requests } = await simulated('longer-log-older-epoch')
    const saved = folder.path('saved')
    await recovery('elect', '--leader', 'orders-0=2', '--salvage', saved, '--yes', ...ACCEPT_ALL, ...server)
    const text = 'produce 80 SIMULATED-longer-log-older-epoch'
    const produce = ['salvage', 'produce', saved, ...server]
    const refused = await onTerminal(produce, answering({ 'to go on': `${text}0\r` }))
    expect([refused.exit, refused.lines.join('\n')]).toEqual([4, expect.stringContaining('nothing was sent')])
    expect(requests).not.toContain('Produce')
    const produced = await onTerminal(produce, answering({ 'to go on': `${text}\r` }))
    expect([produced.exit, produced.lines.join('\n')]).toEqual([0, expect.stringContaining('80 records replayed')])
  })
})
