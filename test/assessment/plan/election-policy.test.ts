import { expect, it } from 'vitest'
import { acknowledgementReason } from '../../../src/assessment/plan/election-policy.js'
import type { PlannedPartition, Warning } from '../../../src/assessment/plan/plan.js'

it('the reason of an acknowledgement is the warning about that code, not another one', () => {
  const warnings: Warning[] = [
    { code: 'loss', text: 'a loss' },
    { code: 'accepted', text: 'contested anyway', overruled: 'contested' },
    { code: 'committedLoss', text: 'committed data' },
  ]
  const planned = { warnings } as unknown as PlannedPartition
  expect(acknowledgementReason('committedLoss', planned)).toBe('committed data')
  expect(acknowledgementReason('contested', planned)).toBe('contested anyway')
  expect(acknowledgementReason('internalTopic', planned)).toBe('internalTopic')
})
