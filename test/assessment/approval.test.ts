import { describe, expect, it } from 'vitest'
import { Approval, isRisky } from '../../src/assessment/approval.js'
import { dryRunning, type ForecastStep, type PartitionEffect } from '../../src/assessment/dry-run.js'
import { runAtOnce } from '../../src/lib/slices.js'
import { assessed, USUAL } from './steps/assessed.js'

const intact = await assessed({ ...USUAL, declared: { 1: 'intact' } })
const gone = runAtOnce(dryRunning(await assessed({ ...USUAL, declared: { 1: 'gone' } })))
const election = gone.steps.find(({ step }) => step.kind === 'elect')!

function withEffect(change: Partial<PartitionEffect>): ForecastStep {
  return { ...election, effects: election.effects.map((effect) => ({ ...effect, ...change })) }
}

describe('an approved election', () => {
  const known = { truncated: 10, lost: 2, unknownOn: [] }
  const unknown = { ...known, unknownOn: [{ broker: 1, cause: 'unread' as const }] }
  const online = { ...known, isOfflineNow: false }
  const total = { ...unknown, isLostEntirely: true }
  const consumed = { truncated: 160, lost: 152, shownByCommits: 150 }

  it.each([
    ['the same', known, known, null],
    ['less', known, { ...known, truncated: 5, lost: 0 }, null],
    ['more truncated', known, { ...known, truncated: 11 }, /truncates 11 offsets of \S+, not 10/],
    ['more truncated and saved where producers write', online, { ...online, truncated: 11 }, null],
    ['more lost where producers write', online, { ...online, truncated: 11, lost: 3 }, /loses 3 unsaved/],
    ['more lost', known, { ...known, lost: 3 }, /loses 3 unsaved offsets, not 2/],
    ['a known loss that became unknown', known, unknown, /no longer known/],
    ['an unknown loss that is saved', unknown, { ...known, truncated: 5_000 }, null],
    ['an unknown loss that is not saved', unknown, { ...known, truncated: 5_000, lost: 3 }, /loses 3 unsaved/],
    ['a total loss', unknown, { ...unknown, isLostEntirely: true }, /loses ALL/],
    ["a total loss whose size a group's commit shows", total, { ...total, ...consumed }, null],
    ['a total loss of which fewer records are saved', total, { ...total, ...consumed, lost: 153 }, /loses 153 unsaved/],
    ["a partial loss whose size a group's commit shows", unknown, { ...unknown, ...consumed }, /loses 152 unsaved/],
  ])('against %s', (_, shown, fresh, beyond) => {
    const found = new Approval([withEffect(shown)]).exceededBy(withEffect(fresh))
    if (beyond === null) expect(found).toBeNull()
    else expect(found).toMatch(beyond)
  })

  it('covers a larger replay only where the amount could grow, and always one that sends nothing', () => {
    const [partition] = election.effects
    const allows = (shown: object, records: number) =>
      new Approval([withEffect(shown)]).allowsReplay(partition!, records)
    expect([allows(known, 0), allows(known, 1), allows(unknown, 1), allows(online, 1)]).toEqual([
      true,
      false,
      true,
      true,
    ])
  })

  it('covers no risk that it did not name, and no giving up of a disk', () => {
    const approval = new Approval(gone.steps)
    expect(approval.exceededBy({ ...election, risks: [...election.risks, 'contested'] })).toBe('it has a new risk')
    const action = { kind: 'giveUp', broker: 1, known: [] } as const
    const giveUp = { ...election, step: { ...election.step, kind: action.kind, broker: 1, action } }
    expect(approval.exceededBy(giveUp)).toMatch(/did not have this step/)
  })
})

it('needs a phrase for an election, and none for the start of an intact last leader', () => {
  expect(isRisky(election)).toBe(true)
  const { steps } = runAtOnce(dryRunning(intact))
  expect(steps.map(({ step }) => step.kind)).toContain('start')
  expect(steps.filter(isRisky)).toEqual([])
})
