import { expect, test } from 'vitest'
import type { Assessment } from '../../src/assessment/assessment.js'
import { comparisonIn } from '../../src/assessment/comparison/comparison.js'
import { statusOf } from '../../src/assessment/status.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { lossText } from '../../src/lib/text/wording.js'
import { statusText } from '../../src/views/status-text.js'
import { incidentOf } from '../robot/incident.js'
import { modelProgram } from '../robot/model-program.js'
import { runRobot } from '../robot/robot.js'

// In these incidents the logs of the running brokers alone give another loss: too little, a needless unknown, or all.
test.each([6, 8, 17])('the LOSS of status is the loss that Compare shows, with seed %i', async (seed) => {
  const read: Assessment[] = []
  await runRobot(await incidentOf(seed), (world, beforeRequest, readsControllers) =>
    modelProgram(world, beforeRequest, readsControllers, (one) => read.push(one)),
  )
  expect.hasAssertions()
  for (const assessment of read) {
    const lines = statusText(statusOf(assessment.reading), assessment, '', { width: null, seen: [] })
    for (const verdict of assessment.verdicts.all) {
      const { candidates, chosen } = comparisonIn(assessment, verdict.evidence!)
      const loss = candidates.find(({ broker }) => broker === chosen)?.loss
      if (loss === undefined) continue
      const row = lines.find((line) => typeof line === 'string' && line.startsWith(`${partitionName(verdict)}  `))
      expect(String(row).split(/ {2,}/)[2]).toBe(lossText(loss, 'cell'))
    }
  }
})
