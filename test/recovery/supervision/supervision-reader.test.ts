import { expect, onTestFinished, test, vi } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { Hosts } from '../../../src/hosts/hosts.js'
import { prefixSupervisor } from '../../../src/hosts/prefix.js'
import type { DiskState } from '../../../src/incident/detectors/declarations.js'
import { nodeStateOf } from '../../../src/incident/nodes/node-state.js'
import type { SupervisedState } from '../../../src/kafka/cluster/supervision.js'
import { SupervisionReader } from '../../../src/recovery/supervision/supervision-reader.js'
import { allSupervisedSentences, supervisedSummary } from '../../../src/views/supervised-nodes.js'
import { played } from '../../robot/incident.js'
import { modelProgram } from '../../robot/model-program.js'
import { type Case, incidentOfCase, kill, replace, start, stop, write } from '../../robot/written-incident.js'

const PATIENCE_MS = 60_000
const HELD: SupervisedState = {
  name: 'unit kafka.service',
  phase: 'stopped',
  runId: 'a',
  uptimeMs: null,
  restarts: 0,
  lastExit: null,
  marks: [{ kind: 'held', undo: 'Delete its drop-in.' }],
}

/** Reads an incident whose hosts answer after these times. The others never answer. */
async function readerOf(history: Case['history'], answerMs: Record<number, number>, disks?: DiskState) {
  const program = await modelProgram(
    await played(await incidentOfCase({ partitions: [[1, 2]], history })),
    async () => {},
  )
  if (disks) await program.declare({ broker: 1, disks, logDir: null, mounted: [] })
  const { reading, incident } = await program.read()
  await program.close()
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const answered: number[] = []
  const hosts = new Hosts(null, true, null, {
    ...prefixSupervisor({ hostPrefix: ['env'] }),
    async stateOf({ broker }) {
      await new Promise((resolve) => broker in answerMs && setTimeout(resolve, answerMs[broker]))
      answered.push(broker)
      return HELD
    },
  })
  const reader = new SupervisionReader(hosts, PATIENCE_MS)
  const read = async () => {
    const begunMs = Date.now()
    const done = reader
      .assess(reading, incident.progress, async (supervised) => assess(supervised, incident))
      .then((assessment) => ({ ...assessment, seconds: Math.floor((Date.now() - begunMs) / 1_000) }))
    await vi.runAllTimersAsync()
    return done
  }
  return { reader, read, answered }
}

test('a slow host is waited for once, and its mark is shown with the way to undo it', async () => {
  const { read } = await readerOf([write(5), kill(1)], { 1: 20_000 })
  const [first, second] = [await read(), await read()]
  expect([first.seconds, second.seconds, supervisedSummary(first.reading)]).toEqual([20, 0, '1: held'])
  expect(allSupervisedSentences(second.reading)).toEqual([
    'Node 1 has a hold by this program. To undo that by hand: Delete its drop-in.',
  ])
})

test('a node keeps the time of its last answer, and is unknown once its host has been silent for minutes', async () => {
  const answerMs: Record<number, number> = { 1: 0 }
  const { read } = await readerOf([write(5), kill(1)], answerMs)
  const answeredAt = new Date()
  await read()
  delete answerMs[1]
  const stateAfter = async (ms: number) => {
    vi.advanceTimersByTime(ms)
    const { reading, incident } = await read()
    return nodeStateOf({ incident, reading: { ...reading, snapshot: { ...reading.snapshot, readAt: new Date() } } }, 1)
  }
  expect(await stateAfter(10_000)).toMatchObject({ phase: 'stopped', seenAt: answeredAt })
  expect(await stateAfter(120_000)).toMatchObject({ phase: 'unknown', isHeld: false, seenAt: new Date() })
})

test('a host that never answers delays only the first reading', async () => {
  const { read } = await readerOf([write(5), kill(1)], {})
  expect([(await read()).seconds, (await read()).seconds]).toEqual([60, 0])
})

test('an answer that comes after the reading is news for the console', async () => {
  const { read, reader } = await readerOf([write(5), kill(1)], { 1: 2 * PATIENCE_MS })
  expect([reader.hasNewsFor(await read()), reader.hasNewsFor(await read())]).toEqual([true, false])
})

test('an urgent stop waits for the supervisor of its own broker, and for no other', async () => {
  const { read, answered } = await readerOf([write(5), stop(2), kill(1), replace(1), start(1)], { 1: 2_000 }, 'emptied')
  const { steps, seconds } = await read()
  expect([steps.find(({ isUrgent }) => isUrgent), seconds, answered]).toMatchObject([{ id: 'stop-1' }, 2, [1]])
})

test.for([
  ['a start waits', 'intact', 'start', 1],
  ['a question does not wait', undefined, 'declare', 0],
] as const)('%s for a fresh answer of a host that has just answered', async ([, disks, kind, seconds]) => {
  const { read } = await readerOf([write(5), kill(1)], { 1: 1_000 }, disks)
  await read()
  vi.advanceTimersByTime(1_000)
  const again = await read()
  expect([again.steps[0]?.kind, again.seconds]).toEqual([kind, seconds])
})
