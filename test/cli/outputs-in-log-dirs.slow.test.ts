import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ACCEPT_ALL, command, ownFolder, simulators, WRITES } from './harness.js'

const folder = ownFolder()
const simulate = simulators()
let clusters = 0

/** Broker 3 is down and led last. Broker 1 has its log directory on this machine, and the directory is empty. */
async function incident() {
  const root = folder.path(String(++clusters))
  const dir = join(root, 'logs')
  mkdirSync(dir, { recursive: true })
  const log = (logDir: string, logEndOffset: number) => ({ logDir, logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
  const logs = { 1: log(dir, 5), 2: log('/d', 8), 3: log('/d', 8) }
  const partition = { partition: 0, assignment: [3, 1, 2], leader: -1, leaderEpoch: 1, isr: [], elr: [3], logs }
  const { simulator, server, requests } = await simulate({
    clusterId: 'SIMULATED-outputs',
    brokers: [
      { id: 1, logDirs: [dir] },
      { id: 2, logDirs: ['/d'] },
      { id: 3, logDirs: ['/d'], state: 'down' },
    ],
    topics: [{ name: 't', partitions: [{ ...partition, lastKnownElr: [3] }] }],
  })
  // Each command is a process, which knows only what it reads itself.
  const run = (line: string, home = join(root, 'home')) => {
    const [program, ...words] = line.split(' ').flatMap((word) => (word === 'SERVER' ? server : word))
    const options = { executable: true, cwd: root, env: { KAFKA_RECOVERY_HOME: home } }
    return command(program === 'unclean' ? 'kafka-unclean-recovery' : 'kafka-recovery', words, options)
  }
  const written = () => [...readdirSync(dir), ...requests.filter((api) => WRITES.includes(api))]
  return { simulator, dir, run, written }
}

const REFUSAL = /logs(\/\S+)?: is inside the Kafka log directory \S+logs \(/
const PLAN = 'recovery plan --all-offline-partitions --accept betterMissing SERVER'
const READING_BROKERS = [
  `${PLAN} --output logs/out`,
  'recovery capture logs/out SERVER',
  'unclean --all-offline-partitions --manual-recovery-output-file logs/out SERVER',
]
const OTHERS = [
  'recovery recover --yes --salvage logs/out SERVER',
  `recovery elect --leader t-0=1 --yes ${ACCEPT_ALL.join(' ')} --salvage logs/out SERVER`,
  'recovery repair --broker 3 --log-dir /d --run elect --yes --salvage logs/out SERVER',
  'recovery salvage take --plan plan.json --output logs/out SERVER',
  'recovery inspect --log-dir disk --output logs/out',
  'recovery incident export logs/out',
  'recovery simulate --scenario night-shift --request-log logs/out',
]

describe('an output inside a log directory', () => {
  test('is refused by every command if only the record knows the directory', async () => {
    const { simulator, run, written } = await incident()
    await run('recovery status SERVER')
    await simulator.apply({ brokerDown: 1 })
    for (const line of [...READING_BROKERS, ...OTHERS]) {
      expect.soft(await run(line), line).toMatchObject({ exit: 2, stderr: expect.stringMatching(REFUSAL) })
    }
    expect(written()).toEqual([])
  })

  test.each([...READING_BROKERS, OTHERS[1]!])('is refused if only a broker reports the directory: %s', async (line) => {
    const { run, written } = await incident()
    expect(await run(line)).toMatchObject({ exit: 2, stderr: expect.stringMatching(REFUSAL) })
    expect(written()).toEqual([])
  })

  test('is refused as the state folder, while reading goes on', async () => {
    const { dir, run, written } = await incident()
    const home = join(dir, 'home')
    const status = await run('recovery status SERVER', home)
    expect(status).toMatchObject({ exit: 0, stdout: expect.stringContaining('t-0') })
    expect((status.stdout + status.stderr).replace(/\s+/g, ' ')).toMatch(REFUSAL)
    const elected = await run(`recovery elect --leader t-0=2 --yes ${ACCEPT_ALL.join(' ')} SERVER`, home)
    expect(elected).toMatchObject({ exit: 4, stderr: expect.stringMatching(REFUSAL) })
    writeFileSync(join(dir, 'meta.properties'), '')
    expect(await run('recovery profiles add p SERVER', home)).toMatchObject({
      exit: 2,
      stderr: expect.stringMatching(REFUSAL),
    })
    expect(written()).toEqual(['meta.properties'])
  })
})
