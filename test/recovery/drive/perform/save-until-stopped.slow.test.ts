import { expect, onTestFinished, test, vi } from 'vitest'
import type { Step } from '../../../../src/assessment/steps/step.js'
import type { DriveEvent, Operator } from '../../../../src/recovery/drive/ports/operator.js'
import { GrowingLogs } from '../../../../src/salvage/take/growing-logs.js'
import { bin } from '../../../cli/harness.js'
import { runInProcess } from '../../../cli/in-process.js'
import { logTo, onePartition } from '../../../cli/one-partition.js'
import { confirm } from '../../../terminal/harness/operate.js'
import { startProgram } from '../../../terminal/harness/screen-program.js'

const PLACE = { topic: 't', partition: 0 }
/** The simulator does no step for this operator, who stops brokers by hand or with a command. */
const PERSON = { onHost: undefined, takesTimeToAnswer: true } as unknown as Partial<Operator>
const NO_DISK = { ask: async (questions: readonly unknown[]) => questions.map(() => ({ disks: null, paths: [] })) }

/** Broker 1 leads with some records on an emptied disk. */
async function emptiedLeader({ records = 5, reachesHosts = false } = {}) {
  const night = await onePartition(
    { 1: logTo(records, { 6: 0 }), 2: logTo(100) },
    { state: { leader: 1, isr: [1], elr: [], lastKnownElr: [] }, down: { 2: 'kill' }, reachesHosts },
  )
  const { simulator, run, json } = night
  vi.stubEnv('KAFKA_RECOVERY_HOLD_MS', '0')
  const append = () => simulator.apply({ appendRecords: { ...PLACE, records: 20 } })
  await run('declare', '--broker', '1', '--disks', 'emptied')
  await run('declare', '--broker', '2', '--disks', 'intact')
  // Readings fetch too, so the simulator's requests do not show how far the copy has come.
  const fetches = vi.spyOn(GrowingLogs.prototype, 'catchUp')
  onTestFinished(() => fetches.mockRestore())
  const lastCopied = () => (fetches.mock.contexts as GrowingLogs[]).at(-1)?.rangesOf(PLACE).at(-1)?.to
  let logEnd = records
  /** Accepts 20 records, and waits until they are copied, unless the run is over. */
  async function accept(isRunOver = () => false): Promise<void> {
    await append()
    logEnd += 20
    await expect.poll(() => lastCopied() === logEnd - 1 || isRunOver(), { interval: 5 }).toBe(true)
  }
  return {
    ...night,
    append,
    accept,
    /** Accepts 60 records, and then ends. */
    async shutDown(isRunOver?: () => boolean): Promise<void> {
      for (let round = 0; round < 3; round += 1) await accept(isRunOver)
      await simulator.apply({ brokerDown: 1 })
    },
    /** During its stop the broker accepts `copied` records that the copy gets, and then 20 after the copy's last fetch. */
    outrunCopy(copied: 0 | 20): void {
      const apply = simulator.apply.bind(simulator)
      vi.spyOn(simulator, 'apply').mockImplementation(async (event) => {
        if ('brokerDown' in event && logEnd === records) {
          if (copied > 0) await accept()
          fetches.mockClear().mockResolvedValue(false)
          await expect.poll(() => fetches.mock.calls.length, { interval: 5 }).toBeGreaterThan(0)
          await append()
          logEnd += 20
        }
        return apply(event)
      })
    },
    async profileThatStopsWith(command: string): Promise<string> {
      const add = ['profiles', 'add', 'night', ...night.server, '--repair-stop', command]
      expect(await runInProcess(['kafka-recovery', ...add])).toMatchObject({ exit: 0 })
      return 'night'
    },
    walkToStop: () => night.walk(async ({ kind }) => kind !== 'stop'),
    /** Finishes the recovery, and expects each of these records to be saved and replayed once. */
    async expectReplayed(records: number): Promise<void> {
      await night.walk(undefined, NO_DISK)
      const { totals } = await json('incident', 'show')
      expect(totals).toMatchObject({ cut: records, saved: records, produced: records })
    },
  }
}

test.each(['auto', 'walk'] as const)('%s replays what an emptied leader accepts while it is stopped', async (way) => {
  const night = await emptiedLeader()
  const onHost = ({ kind, broker }: Step) =>
    kind === 'start' ? night.simulator.apply({ brokerUp: broker! }) : night.shutDown()
  await (way === 'auto' ? night.auto({ ...NO_DISK, onHost }) : night.walk(undefined, { ...NO_DISK, onHost }))
  await night.expectReplayed(65)
})

test.each([
  { way: 'enter', stop: 'a command that returns at once', command: 'true', turn: 'next' },
  { way: 'enter', stop: 'hand', command: null, turn: 'next' },
  { way: 'enter', stop: 'a command that fails after its signal', command: 'false', turn: 'failed' },
  { way: 'auto', stop: 'a command that fails after its signal', command: 'false', turn: 'failed' },
] as const)('$way keeps saving from a leader that is stopped by $stop', async ({ way, command, turn }) => {
  const night = await emptiedLeader()
  await night.walkToStop()
  const profile = command === null ? undefined : await night.profileThatStopsWith(command)
  let [hasBegun, isRunOver] = [false, false]
  const progress = ({ type }: DriveEvent): void => {
    hasBegun ||= type === 'awaiting' || type === 'result'
  }
  const operator = { ...PERSON, ...NO_DISK, progress }
  const run = way === 'enter' ? night.enter(operator, profile) : night.auto(operator, profile).then(({ turn }) => turn)
  const ended = run.finally(() => {
    isRunOver = true
  })
  await expect.poll(() => hasBegun).toBe(true)
  await night.shutDown(() => isRunOver)
  expect(await ended).toBe(turn)
  await night.expectReplayed(65)
})

/** Each of these logs is known to take writes, because a reading or the copy has seen a record in it. */
const OUTRUN = [
  { records: 5, copied: 20 },
  { records: 5, copied: 0 },
  { records: 0, copied: 20 },
] as const

test.each([
  ...OUTRUN.flatMap((one) => [true, false].map((reachesHosts) => ({ ...one, reachesHosts }))),
  { records: 0, copied: 0, reachesHosts: true } as const,
])(
  'what the copy misses is saved from the disk: $records read, $copied copied, host access $reachesHosts',
  async ({ copied, ...leader }) => {
    const night = await emptiedLeader(leader)
    night.outrunCopy(copied)
    await night.auto()
    await night.expectReplayed(leader.records + copied + 20)
  },
)

test.each(OUTRUN)(
  'a disk that cannot be read is given up by name: $records read, $copied copied',
  async ({ records, copied }) => {
    const night = await emptiedLeader({ records })
    night.outrunCopy(copied)
    const { said } = await night.auto(NO_DISK)
    expect(said).toContain('Gave up what only the disk of broker 1 holds of t-0')
  },
)

test('the copy goes on during other steps, and leaves out what they have saved', async () => {
  const night = await emptiedLeader()
  await night.walkToStop()
  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '200')
  let shutdown: Promise<void> | undefined
  const notes: string[] = []
  // The driver is held up behind its save step, so that only the copy can fetch what the broker accepts then.
  night.beforeEachRequest(async (api) => (api === 'Fetch' ? undefined : shutdown?.catch(() => {})))
  await night.auto({
    ...NO_DISK,
    onHost: ({ kind, broker }) => (kind === 'start' ? night.simulator.apply({ brokerUp: broker! }) : night.accept()),
    progress(event) {
      if (event.type === 'note') notes.push(event.text)
      if (event.type === 'performed') shutdown ??= night.shutDown()
    },
  })
  await shutdown
  await night.expectReplayed(85)
  expect(notes).toContainEqual(expect.stringContaining('Saved 60 records'))
})

test.each([
  { end: 'is interrupted', command: 'true', turn: 'interrupted' },
  { end: 'has failed', command: 'false', turn: 'failed' },
])('a run that $end saves its copy, and ends although the broker never stops', async ({ command, turn }) => {
  const night = await emptiedLeader()
  await night.walkToStop()
  const profile = await night.profileThatStopsWith(command)
  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '200')
  const interruption = new AbortController()
  let appended: Promise<void> | undefined
  night.beforeEachRequest(async () => appended)
  const progress = ({ type }: DriveEvent): void => {
    if (type === 'running') appended = night.append()
    if (type === 'awaiting') interruption.abort()
  }
  const run = night.enter({ ...PERSON, progress, stop: interruption.signal }, profile)
  expect(await run.catch(() => 'interrupted')).toBe(turn)
  await night.simulator.apply({ brokerDown: 1 })
  await night.expectReplayed(25)
})

test('the console keeps saving after its stop command has returned', async () => {
  const night = await emptiedLeader()
  await night.walkToStop()
  const args = [bin('kafka-recovery'), '--profile', await night.profileThatStopsWith('true')]
  const screen = startProgram(process.execPath, args, { env: { KAFKA_RECOVERY_HOME: `${night.folder}/home` } })
  onTestFinished(() => screen.dispose())
  await screen.waitFor('Stop broker 1')
  screen.send('r')
  expect(await confirm(screen)).toBe('stop broker 1')
  await screen.waitFor('waited ')
  await night.append()
  // Ctrl-C ends the copy with a last fetch, so the test need not watch the copy in the other process.
  screen.send('\x03')
  await expect.poll(async () => (await night.json('incident', 'show')).folders).toHaveLength(2)
  await night.simulator.apply({ brokerDown: 1 })
  await night.expectReplayed(25)
})
