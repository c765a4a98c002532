import { describe, expect, test } from 'vitest'
import type { ClusterCheck } from '../../../src/recovery/read/check-cluster.js'
import { checkReport } from '../../../src/views/check.js'
import { documentText } from '../../../src/views/render.js'

const linesFor = (...granted: readonly (boolean | null)[]) =>
  documentText(
    checkReport({
      snapshot: { quorum: null },
      capabilities: { mode: 'kraft', elr: true, method: 'reorder', brokers: [] },
      permissions: granted.map((one, index) => ({
        name: `right ${index}`,
        needed: 'x',
        granted: one,
        fix: `fix ${index}`,
      })),
      problems: [],
    } as unknown as ClusterCheck),
    { width: null, all: true },
  )

describe('permissions that are unknown', () => {
  test('no authorizer may be the reason only where nothing was reported', () => {
    expect(linesFor(null, null)).toContainEqual(expect.stringMatching(/^unknown: .*no authorizer/))
    for (const some of [
      [null, false],
      [null, true],
      [null, false, true, null],
    ]) {
      const lines = linesFor(...some)
      expect(lines).toContainEqual(expect.stringMatching(/^unknown: The cluster reported the others, but not th/))
      expect(lines.join()).not.toContain('no authorizer')
    }
    expect(linesFor(true, false).join()).not.toContain('unknown:')
  })
})
