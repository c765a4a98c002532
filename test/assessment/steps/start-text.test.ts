import { expect, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { dryRunning } from '../../../src/assessment/dry-run.js'
import { update } from '../../../src/incident/update.js'
import { runAtOnce } from '../../../src/lib/slices.js'
import { doubtNotes } from '../../../src/views/step-effects.js'
import { partition, snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'

test.each([
  [null, 'first, use --host-prefix or declare --log-dir.'],
  ['ssh', 'first, fix the host access or use declare --log-dir.'],
])('with the host access %s, the advice for an unread log is "%s"', (via, advice) => {
  const partitions = [partition({ leader: 1, isr: [1], elr: [], lastKnownElr: [], offlineReplicas: [2] })]
  const brokers = [
    [1, 'up'],
    [2, 'down'],
  ] as const
  const night = observedNight(snapshotOf({ partitions, brokers }), [])
  const at = new Date(1)
  const intact = {
    broker: 2,
    disks: 'intact',
    logDir: null,
    mounts: [],
    phase: 'down',
    by: 'operator',
    lastLed: [],
    at,
  } as const
  const declared = { ...night.incident, remembered: { ...night.incident.remembered, declarations: [intact] } }
  const afterFailedLook = update(declared, { type: 'hostRead', broker: 2, logDir: null, faults: [], via, at })
  const assessment = assess({ ...night.reading, ...(via !== null && { hostsVia: via }) }, afterFailedLook)
  expect(assessment.steps.find(({ kind }) => kind === 'start')?.reason).toContain(advice)
  const { totals } = runAtOnce(dryRunning(assessment))
  expect(doubtNotes(totals)).toMatchObject([{ sentence: expect.stringContaining(advice) }])
})
