import { describe, expect, it } from 'vitest'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import { parseReportFile } from '../../../src/election/files/report-file.js'
import { runbookFiles } from '../../../src/election/runbook/runbook.js'
import { FakeCluster } from '../apply/fake-cluster.js'
import { offlinePartition, planOf } from '../apply/recovery-bench.js'
import { VirtualClock } from '../apply/virtual-clock.js'

// What Kafka's tools make of it: kafka/automated-recovery, kafka/simulator-tools.

const BROKERS = [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up' }) as never)

async function written(partitions: number, connection = { servers: 'a:1,b:2', commandConfig: null as string | null }) {
  const all = Array.from({ length: partitions }, (_, partition) => offlinePartition(partition))
  const cluster = new FakeCluster(new VirtualClock(), new Set([2, 3]), all, new Map(), 0)
  const plan = await planOf(
    cluster,
    all.map((_, partition) => `t-${partition}`),
  )
  const recovery = { program: ['node', '/opt/kafka-recovery.js'], connection: ['--profile', 'my prod'] }
  return runbookFiles(plan, { connection, brokers: BROKERS, batchSize: 2, seenEmpty: [], recovery })
}

const commandsIn = (script = '') => script.split('\n').filter((line) => line.startsWith('sh '))

describe('a runbook', () => {
  it('has the batches of an election, each with files and commands for its steps', async () => {
    const files = await written(3)
    expect([...files.keys()].filter((name) => name.startsWith('batch-2'))).toHaveLength(4)
    expect(JSON.parse(files.get('batch-2/reorder.json')!)).toEqual({
      version: 1,
      partitions: [{ topic: 't', partition: 2, replicas: [3, 2, 1] }],
    })
    expect(JSON.parse(files.get('batch-2/restore.json')!).partitions[0].replicas).toEqual([1, 2, 3])
    const steps = commandsIn(files.get('runbook.sh')).map((line) => line.split(' ').slice(2, 4))
    expect(steps).toEqual(
      ['batch-1', 'batch-2'].flatMap((batch) => ['reorder', 'elect', 'restore', 'verify'].map((step) => [step, batch])),
    )
  })

  it('names the file of client properties for every tool, quoted, and never what is in it', async () => {
    const files = await written(1, { servers: 'a:1', commandConfig: "/etc/my kafka's.properties" })
    const quoted = `'/etc/my kafka'\\''s.properties'`
    for (const line of commandsIn(files.get('runbook.sh')).slice(0, 3)) expect(line).toContain(quoted)
    expect(files.get('guard.sh')?.split(`--command-config ${quoted}`)).toHaveLength(3)
  })

  it('says what ? stands for, every warning, and how to save records before and after the election', async () => {
    const files = await written(1)
    const script = files.get('runbook.sh') ?? ''
    const plan = JSON.parse(files.get('plan.json') ?? '') as Pick<Plan, 'partitions'>
    expect(script).toContain('\n  t-0: broker 3, loses 0 + ? offsets.')
    expect(script).toContain('\n    ? is what broker 1 may hold: not read')
    expect(plan.partitions[0]?.warnings.map(({ code }) => code)).toContain('betterMissing')
    for (const { text } of plan.partitions[0]?.warnings ?? []) expect(script).toContain(`\n    ${text}\n`)
    const ours = 'node /opt/kafka-recovery.js salvage take'
    expect(script).toContain(`\n  ${ours} --plan plan.json --output saved --profile 'my prod'\n`)
    const [, afterwards] = script.split("cat << 'END'\n")
    expect(afterwards).toMatch(/^Before broker 1 starts again, mount its disk/)
    expect(afterwards).toContain(`  ${ours} --log-dir MOUNTED_DIR --report plan.json --output NEW_DIR\n`)
  })

  it('can be pasted into zsh, which takes comments for commands: all prose stands in quoted here-documents', async () => {
    const script = (await written(3)).get('runbook.sh') ?? ''
    const commands = script.replaceAll(/^(?:cat|:) << 'END'\n[\s\S]*?\nEND$/gm, '').split('\n')
    expect(commands.filter((line) => line !== '' && !/^(sh guard\.sh|case) /.test(line))).toEqual([])
  })

  it('has a plan file with which a disk is compared as with the report of an election', async () => {
    const text = (await written(1)).get('plan.json') ?? ''
    expect(parseReportFile(Buffer.from(text), 'plan.json')).toMatchObject({
      clusterId: 'fake',
      elected: [{ topic: 't', partition: 0, leader: 3, leaderLog: { logEndOffset: 100, epochCoverage: 'whole' } }],
    })
  })
})
