import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type Assessment, assess } from '../../../src/assessment/assessment.js'
import { chooseLeader, type Draft, emptyDraft, takeOut } from '../../../src/assessment/plan/draft.js'
import { nodeDraftStorage, savedChoices } from '../../../src/recovery/draft-store.js'
import { kill, replace, start, stop, write } from '../../robot/written-incident.js'
import { assessed, pathOf, USUAL } from './assessed.js'

const T0 = { topic: 't', partition: 0 }
const GONE = { ...USUAL, declared: { 1: 'gone' } } as const

function choosing(broker: number, { reading }: Assessment): Draft {
  const chosen = chooseLeader(
    emptyDraft(reading.snapshot.clusterId),
    reading.logs.get('t-0')!,
    broker,
    reading.planning,
  )
  if (chosen.kind === 'refused') throw new Error(chosen.reason)
  return chosen.draft
}

const electionIn = ({ steps }: Assessment) => steps.find(({ kind }) => kind === 'elect')

describe('a verdict', () => {
  test('names the broker that the partition waits for, and no leader', async () => {
    const verdict = (await assessed(USUAL)).verdicts.of(T0)
    expect(verdict).toMatchObject({ kind: 'waiting', waitsFor: 1, leader: null, loss: null, step: { id: 'start-1' } })
    expect(verdict?.plan).toMatchObject({ designatedLeader: 2 })
  })

  test('follows a declaration, and shows the replicas as the rules see them', async () => {
    const verdict = (await assessed(GONE)).verdicts.of(T0)
    expect(verdict).toMatchObject({ kind: 'ready', waitsFor: null, leader: 2, accept: [] })
    expect(verdict?.loss).toMatchObject({ known: null, atLeast: 0 })
    expect(verdict?.replicas).toMatchObject([
      { broker: 1, access: 'away', fate: 'lost', returns: false },
      { broker: 2, access: 'live', fate: 'kept', log: { logEndOffset: 13 } },
      { broker: 3, access: 'live', fate: 'kept', log: { logEndOffset: 10 } },
    ])
  })

  test('has only the codes of its own partition, and a partition with a leader has none', async () => {
    const history = [write(5), write(5, 1), stop(2), write(1), kill(1), replace(2, '/b'), start(2)]
    const { verdicts } = await assessed({
      partitions: [[1, 2], [1, [2, '/b']], [3]],
      history,
      declared: { 1: 'gone', 2: 'emptied' },
    })
    expect(verdicts.all.map(({ kind, accept }) => [kind, accept])).toEqual([
      ['ready', []],
      ['undecided', ['empty']],
    ])
    expect(verdicts.of({ topic: 't', partition: 2 })).toBeUndefined()
  })
})

describe('a choice made by hand', () => {
  test('is elected instead of waiting, after what it truncates is saved', async () => {
    const before = await assessed({ ...USUAL, declared: { 1: 'intact' } })
    const after = assess(before.reading, before.incident, choosing(3, before))
    expect(pathOf(after)).toBe('save declare-1 elect(committedLoss,betterMissing) start-1')
    expect(electionIn(after)).toMatchObject({
      title: 'Elect broker 3 for t-0.',
      reason: 'The leader of t-0 was chosen by hand.',
    })
    expect(after.verdicts.of(T0)).toMatchObject({
      kind: 'ready',
      leader: 3,
      loss: { atLeast: 3 },
      plan: { byHand: true },
    })
    const saves = after.steps
      .slice(0, after.steps.indexOf(electionIn(after)!))
      .flatMap(({ action }) => (action.kind === 'save' ? action.records : []))
    expect(saves).toContainEqual({ ...T0, replicas: [{ broker: 2, ranges: [expect.objectContaining({ to: 12 })] }] })
  })

  test('is not followed once the logs have changed, and the step says so', async () => {
    const draft = choosing(3, await assessed(GONE))
    const { reading, incident } = await assessed({ ...GONE, history: [write(1), ...GONE.history] })
    const after = assess(reading, incident, draft)
    expect(electionIn(after)?.title).toBe('Elect broker 2 for t-0.')
    expect(electionIn(after)?.reason).toMatch(
      /^The choice of broker 3 for t-0 no longer counts: the log of broker 3 ended at 10, and ends at 11\./,
    )
    expect(after.verdicts.of(T0)?.choice).toMatchObject({ kind: 'outdated', broker: 3 })
  })

  test('that takes a partition out holds it, and no emptied broker starts over it', async () => {
    const { reading, incident } = await assessed({ ...USUAL, declared: { 1: 'emptied' } })
    const after = assess(reading, incident, takeOut(emptyDraft(reading.snapshot.clusterId), [T0]))
    expect(pathOf(after)).toBe('chooseLeader')
    expect(after.verdicts.of(T0)).toMatchObject({
      kind: 'held',
      step: { reason: expect.stringMatching(/^You took t-0 out/) },
    })
  })

  test('in a damaged file is reported by the election, and the file stays for the console', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'drafts-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    const before = await assessed(GONE)
    await nodeDraftStorage(folder).save(choosing(3, before), new Date())
    const files = await readdir(folder)
    await writeFile(join(folder, files[0]!), '{')
    const after = assess(before.reading, before.incident, await savedChoices(folder, before.reading.snapshot.clusterId))
    expect(electionIn(after)?.reason).toMatch(/^The choices saved by the console are ignored: .*draft-/)
    expect(await readdir(folder)).toEqual(files)
  })
})
