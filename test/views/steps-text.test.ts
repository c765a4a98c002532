import { describe, expect, test } from 'vitest'
import { assess } from '../../src/assessment/assessment.js'
import type { Step } from '../../src/assessment/steps/step.js'
import type { NodeRecord } from '../../src/incident/state/node-records.js'
import { plainText } from '../../src/views/lines.js'
import { hostAdvice, nextStepLines } from '../../src/views/steps-text.js'
import { snapshotOf } from '../assessment/repair/night.js'
import { observedNight } from '../assessment/repair/night-guide.js'

describe('the format command for the new disk of node 2', () => {
  const changed = [{ path: '/meta', disks: 'emptied' }]
  const start = { action: { kind: 'start', broker: 2, changed }, accept: [] } as unknown as Step

  function adviceWith(ids: readonly number[], directoryId: string | null, nodes: readonly NodeRecord[] = []): string {
    const voters = ids.map((id) => ({ id, directoryId, logEndOffset: 1 }))
    const quorum = { leader: 1, highWatermark: 1, voters, observers: new Map() }
    const { reading, incident } = observedNight(snapshotOf({ quorum }), [])
    return hostAdvice(start, { reading, incident: { ...incident, progress: { ...incident.progress, nodes } } })
  }

  test('has the flag that Kafka requires of a voter, or a former voter, of a dynamic quorum', () => {
    const command = '--config FILE --no-initial-controllers"'
    expect.soft(adviceWith([1, 2], 'dir')).toContain(command)
    expect.soft(adviceWith([1], 'dir', [{ id: 2, formerVoter: { listeners: [] } }])).toContain(command)
  })

  test('lacks the flag for a dedicated broker, and names it beside the command if the quorum may be static', () => {
    expect(adviceWith([1], 'dir')).toMatch(/--config FILE"\. Its host/)
    expect(adviceWith([1, 2], null)).toMatch(/--config FILE"\. If the quorum is dynamic.* --no-initial-controllers/)
  })
})

test('the step for a lost quorum of unknown voters begins with the answer, and does not repeat the alarm', () => {
  const problem = { code: 'noQuorum', broker: null, text: 'the text of the alarm' } as const
  const { reading, incident } = observedNight(snapshotOf({ problems: [problem] }), [])
  const assessment = assess({ ...reading, alarms: [{ ...problem, partitions: [] }] }, incident)
  const lines = nextStepLines(assessment, {}, 80).map(plainText)
  expect(lines[0]).toMatch(/^DO NOW +Bring the controller quorum back\. Start /)
  expect(lines.join(' ')).not.toContain('of the alarm')
  expect(lines.length).toBeLessThanOrEqual(10)
})
