import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { played, unwrapped } from '../../../cli/played.js'

const logsIn = (folder: string) => readdirSync(folder).filter((name) => /^(copy-|rebuilt)/.test(name))
const LOGS = ['copy-1', 'copy-2', 'copy-3', 'rebuilt']

/** The quorum is rebuilt on the disks, and no controller has started. */
async function rebuilt() {
  const night = await played(loadNamedScenario('lost-quorum'))
  const salvages = join(night.folder, 'home', 'salvages')
  await night.run('recover', '--yes', '--accept', 'staleMetadata', '--disks', '101=emptied,102=emptied,103=emptied')
  const remedy = join(salvages, readdirSync(salvages)[0]!)
  /** Ends the recovery without showing it the copies, and then forgets the incident. */
  const finishElsewhere = async () => {
    const hidden = join(night.folder, 'hidden')
    renameSync(salvages, hidden)
    await night.auto()
    rmSync(join(night.folder, 'home'), { recursive: true })
    mkdirSync(join(night.folder, 'home'))
    renameSync(hidden, salvages)
  }
  return { ...night, salvages, remedy, finishElsewhere }
}

test('the copies stay until the rebuilt quorum works, and a later run deletes them and keeps the journals', async () => {
  const { run, auto, remedy } = await rebuilt()
  await run('recover', '--yes')
  expect(logsIn(remedy)).toEqual(LOGS)
  expect(unwrapped((await run('incident', 'show')).stdout)).toContain('hold SCRAM credentials')
  const journals = readdirSync(remedy).filter((name) => !LOGS.includes(name))
  // This run has another folder for its saves.
  expect((await auto()).turn).toBe('next')
  expect(readdirSync(remedy)).toEqual(journals)
  expect(unwrapped((await run('incident', 'show')).stdout)).not.toContain('hold SCRAM credentials')
})

test('copies that no incident names are deleted too, but not by a command that only reads', async () => {
  const { run, salvages, remedy, finishElsewhere } = await rebuilt()
  await finishElsewhere()
  const [unjournalled, halfDeleted, onlyRebuilt] = ['a', 'b', 'c'].map((name) => join(salvages, `remedy-${name}`))
  cpSync(join(remedy, 'copy-1'), join(unjournalled!, 'copy-1'), { recursive: true })
  cpSync(join(remedy, 'copy-1'), join(halfDeleted!, 'copy-1.needless'), { recursive: true })
  cpSync(join(remedy, 'rebuilt'), join(onlyRebuilt!, 'rebuilt'), { recursive: true })
  for (const args of [['status'], ['recover', '--dry-run'], ['recover', '--yes', '--read-only']]) await run(...args)
  expect(logsIn(remedy)).toEqual(LOGS)
  expect((await run('recover', '--yes')).exit).toBe(0)
  // The simulated quorum never reaches the epoch of a rebuilt log.
  expect([remedy, unjournalled!, halfDeleted!, onlyRebuilt!].map(logsIn)).toEqual([[], [], [], ['rebuilt']])
})

test('copies with a topic that the cluster lacks are kept, and the run names their folder', async () => {
  const { simulator, run, remedy, finishElsewhere } = await rebuilt()
  await finishElsewhere()
  await simulator.apply({ recreateTopic: 'orders' })
  const { exit, stdout, stderr } = await run('recover', '--yes')
  expect([exit, logsIn(remedy), (stdout + stderr).split(remedy).length - 1]).toEqual([0, LOGS, 1])
})

test("another cluster's copies are left alone, even if its topics have the same ids", async () => {
  const { remedy } = await rebuilt()
  const { quorum: _, ...scenario } = loadNamedScenario('lost-quorum')
  const { folder, run } = await played({ ...scenario, clusterId: 'SIMULATED-other' })
  const foreign = join(folder, 'home', 'salvages', 'remedy-a')
  cpSync(remedy, foreign, { recursive: true })
  const { stdout, stderr } = await run('recover', '--yes')
  expect([logsIn(foreign), (stdout + stderr).includes(foreign)]).toEqual([LOGS, false])
})
