import { expect, test } from 'vitest'
import type { Assessment } from '../../src/assessment/assessment.js'
import { dryRunning } from '../../src/assessment/dry-run.js'
import { statusOf } from '../../src/assessment/status.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { runAtOnce } from '../../src/lib/slices.js'
import { statusText } from '../../src/views/status-text.js'
import { incidentOf } from '../robot/incident.js'
import { modelProgram } from '../robot/model-program.js'
import { runRobot } from '../robot/robot.js'

test.each([6, 8, 17])('status shows for each partition what the dry run truncates, with seed %i', async (seed) => {
  const read: Assessment[] = []
  await runRobot(await incidentOf(seed), (world, beforeRequest, readsControllers) =>
    modelProgram(world, beforeRequest, readsControllers, (one) => read.push(one)),
  )
  expect.hasAssertions()
  for (const assessment of read) {
    const lines = statusText(statusOf(assessment.reading), assessment, '', { width: null, seen: [] })
    const effects = runAtOnce(dryRunning(assessment)).steps.flatMap((step) => step.effects)
    for (const name of assessment.verdicts.all.map(partitionName)) {
      const own = effects.filter((effect) => partitionName(effect) === name)
      const row = lines.find((line) => typeof line === 'string' && line.startsWith(`${name}  `))
      const cell = String(row).split(/ {2,}/)[2]!
      if (cell === 'ALL records') expect(own.some(({ beginsEmpty }) => beginsEmpty !== null)).toBe(true)
      else expect(Number(cell.replace(/\D/g, ''))).toBe(own.reduce((sum, { truncated }) => sum + truncated, 0))
    }
  }
})
