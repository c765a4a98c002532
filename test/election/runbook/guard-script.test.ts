import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, it, onTestFinished } from 'vitest'
import { guardScript } from '../../../src/election/runbook/guard-script.js'

// With stand-ins for Kafka's tools; the real ones run it in kafka/automated-recovery and kafka/simulator-tools.

interface Shown {
  readonly leader?: number | 'none'
  readonly replicas?: string
  readonly isr?: string
  readonly lastKnownElr?: string
}

/** One partition with the order 1,2,3, for which 3 is planned by the order 3,2,1; brokers 2 and 3 were up. Its restore line was run with the guard. */
async function run(
  step: string,
  { leader = 'none', replicas = '3,2,1', isr = '', lastKnownElr = '1' }: Shown,
  up: string,
  command = step === 'restore' ? ['cp', 'restored', 'now'] : ['false'],
) {
  const folder = mkdtempSync(join(tmpdir(), 'guard-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = (name: string, text: string) => writeFileSync(join(folder, name), text)
  const tool = (name: string, text: string) => {
    file(name, `#!/bin/sh\n${text}\n`)
    chmodSync(join(folder, name), 0o755)
  }
  const described = (order: string) =>
    `\tTopic: t\tPartition: 0\tLeader: ${leader}\tReplicas: ${order}\tIsr: ${isr}\tElr: \tLastKnownElr: ${lastKnownElr}\n`
  file('now', described(replicas))
  file('restored', described('1,2,3'))
  tool('kafka-topics.sh', 'cat now')
  tool('kafka-broker-api-versions.sh', `for id in ${up}; do echo "h:1 (id: $id rack: null isFenced: false) -> ("; done`)
  tool('kafka-run-class.sh', 'echo "$@" > started; cp restored now')
  file('guard.sh', guardScript({ servers: 'a:1', commandConfig: null }, [2, 3]))
  file('runbook.sh', 'sh guard.sh restore batch-1 set-order\nsh guard.sh restore batch-10 set-order\n')
  await execa('mkdir', ['batch-1'], { cwd: folder })
  file('batch-1/partitions.txt', 't\t0\t3\t1,2,3\t3,2,1\t\n')
  const options = {
    cwd: folder,
    env: { PATH: `${folder}:${process.env.PATH ?? ''}` },
    reject: false,
    all: true,
  } as const
  const { exitCode, all } = await execa('sh', ['guard.sh', step, 'batch-1', ...command], options)
  return { exitCode, said: all, now: readFileSync(join(folder, 'now'), 'utf8') }
}

describe('the guard of a runbook', () => {
  it.each([
    ['none came or went', {}, '2 3'],
    ['the last leader came back and leads it', { leader: 1, isr: '1,2,3', lastKnownElr: '' }, '1 2 3'],
    ['another came back', {}, '2 3 4'],
    ['one went', {}, '2'],
    ['the ISR is another', { isr: '1' }, '2'],
  ] as const)('restores the original order where %s', async (_, shown, up) => {
    const { exitCode, said, now } = await run('restore', shown, up)
    expect(said).toBe('batch-1, restore: 1 to do')
    expect(exitCode).toBe(0)
    expect(now).toContain('Replicas: 1,2,3')
  })

  it('restores it also where the tool refuses a broker that went down since', async () => {
    const { exitCode, now } = await run('restore', {}, '2', ['false'])
    expect(exitCode).toBe(0)
    expect(now).toContain('Replicas: 1,2,3')
  })

  it.each([
    ['last known leader', {}],
    ['member of the ISR', { isr: '1', lastKnownElr: '' }],
  ])('does not touch a partition that a %s would lead then, which may have an empty log', async (_, shown) => {
    const { exitCode, said, now } = await run('restore', shown, '1 2 3')
    expect(said).toContain('do what kafka-recovery status says, then run this line again')
    expect(exitCode).toBe(1)
    expect(now).toContain('Replicas: 3,2,1')
  })

  it.each([
    ['reorder', { replicas: '1,2,3' }, false],
    ['elect', {}, true],
    ['elect', { leader: 1, isr: '1,2,3' }, true],
  ] as const)(
    'stops %s where a broker came, and names the line that restores the order if it has to be',
    async (step, shown, reordered) => {
      const { exitCode, said } = await run(step, shown, '1 2 3')
      expect(exitCode).toBe(1)
      expect(said).toMatch(/STOPPED: .*: make a new runbook/)
      expect(said?.split('\n').filter((line) => line.startsWith('sh '))).toEqual(
        reordered ? ['sh guard.sh restore batch-1 set-order'] : [],
      )
    },
  )
})
