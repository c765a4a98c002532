import { expect, test } from 'vitest'
import { withOperator } from '../../../../src/cli/tasks/operator.js'
import { systemClock } from '../../../../src/lib/clock.js'
import { awaitChange } from '../../../../src/recovery/drive/nodes/await-change.js'
import { contextOf } from '../../../cli/in-process.js'

test.each([
  { waits: ['AAAA', 'BBBB'], printed: 'AB' },
  { waits: ['AABB', 'AACC'], printed: 'ABC' },
  { waits: ['ABBA'], printed: 'ABA' },
])('waits with the texts $waits print $printed', async ({ waits, printed }) => {
  const stdout: string[] = []
  const clock = { ...systemClock, sleep: async () => {} }
  await withOperator(contextOf('kafka-recovery', false, stdout, []), {}, (operator) =>
    Promise.all(
      waits.map((texts) => {
        const pending = [...texts].map((text) => ({ text }))
        return awaitChange(async () => pending.shift() ?? null, operator, clock, undefined)
      }),
    ),
  )
  expect(stdout.join('').replace(/\s/g, '')).toBe(printed)
})
