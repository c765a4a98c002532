import { cpSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { sharedCluster } from '../guided/stage.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'

const current = sharedCluster({ brokers: 2, logDirsPerBroker: 1, uid: BROKER_USER })
const operator = operatorsOverSsh()
const RECOVER = ['recover', '--yes', '--accept', 'unprovenRemedy']

test('brokers whose disks are newer than a restored controller serve all records again', async () => {
  const stage = current()
  const { kafka, auditor } = stage
  const [metadata, backup] = [join(kafka.folder, 'controller/metadata'), join(kafka.folder, 'backup')]
  const whileControllerIsDown = async (work: () => void) => {
    await kafka.controller.end('SIGKILL')
    work()
    await kafka.controller.launch('start')
    await kafka.controller.untilAnswering()
  }
  const untilInSync = () => kafka.untilDescribed('orders', 'a whole ISR', ([view]) => view?.isr.length === 2)
  await kafka.createTopics([stage.topic('orders', [1, 2]), { name: 'busy', assignment: [[1, 2]] }])
  for (const topic of ['orders', 'busy']) await kafka.produce(topic, 0, ['before'], { acks: -1 })
  await whileControllerIsDown(() => cpSync(metadata, backup, { recursive: true }))
  // No partition's log on broker 2 shows the epochs after the backup. Only its copy of the metadata log does.
  await kafka.createTopic('later', [[2]])
  await kafka.produce('later', 0, ['only', 'here'], { acks: -1 })
  await kafka.broker(2).stop()
  for (let restarts = 0; restarts < 2; restarts += 1) {
    await kafka.broker(1).stop()
    await kafka.start(1)
  }
  // A disk's reader weighs one batch against the epoch checkpoint in another way than several.
  for (const topic of ['orders', 'busy', 'busy']) await kafka.produce(topic, 0, ['after'], { acks: -1 })
  await kafka.broker(1).stop()
  await whileControllerIsDown(() => {
    rmSync(metadata, { recursive: true })
    renameSync(backup, metadata)
  })
  for (const id of [1, 2]) await kafka.untilFenced(id)

  const robot = await operator(stage, true)
  const said = unwrapped((await robot.run(...RECOVER)).stdout)
  for (const id of [1, 2]) expect(said).toContain(`Decide on a remedy with a risk for broker ${id}`)
  expect(said).toMatch(/Followers refuse the records of (busy|orders)-0 .* stop broker 1, and run recover/)
  await kafka.broker(1).stop()
  await kafka.untilFenced(1)
  const saidAgain = unwrapped(await robot.succeed(...RECOVER))
  expect(saidAgain).toContain('lacks the leader epoch of the newest batches')
  expect(saidAgain).not.toMatch(/Lost: \d/)
  await untilInSync()
  expect(await auditor.committedValues('orders', 0)).toEqual(['before', 'after'])
  expect(await auditor.committedValues('busy', 0)).toEqual(['before', 'after', 'after'])

  const [, saved = ''] = /Saved 2 records of later-0 in (\S+)\./.exec(said) ?? expect.fail(said)
  await kafka.createTopic('later', [[2]])
  await robot.succeed('salvage', 'produce', saved, '--new-cluster', '--yes')
  expect(await auditor.committedValues('later', 0)).toEqual(['only', 'here'])
})
