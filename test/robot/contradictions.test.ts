import { expect, test } from 'vitest'
import { emptyDraft } from '../../src/assessment/plan/draft.js'
import { assessed, USUAL } from '../assessment/steps/assessed.js'
import { contradictions } from './contradictions.js'

test('views that miss a declaration are found out', async () => {
  const [gone, undeclared] = [await assessed({ ...USUAL, declared: { 1: 'gone' } }), await assessed(USUAL)]
  const views = contradictions(gone, emptyDraft(''), undeclared).map((line) => /, (.*?):/.exec(line)?.[1])
  expect(new Set(views)).toEqual(new Set(['the verdict', 'Compare', 'plan --json', 'plan']))
})
