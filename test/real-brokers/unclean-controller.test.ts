import { afterEach, expect, test } from 'vitest'
import { TOPIC_RESOURCE } from '../../src/kafka/protocol/rpc/describe-configs.js'
import { IncrementalAlterConfigs } from '../../src/kafka/protocol/rpc/incremental-alter-configs.js'
import { ownFolder } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { openSteps } from './harness/open-steps.js'
import { PartitionWriter } from './harness/partition-writer.js'

// Controllers that are no brokers elect by their own server.properties, and brokers tell of their own alone.

ownFolder()
let kafka: TestCluster
afterEach(async () => {
  await kafka?.dispose()
})

const SETTING = 'unclean.leader.election.enable'

/** 3, then 2, then 1 die, with 10, 13 and 15 records; 4 lives, and has no replica. */
async function outage(onControllers: 'true' | 'false'): Promise<void> {
  kafka = await startCluster({
    version: '4.4.0',
    brokers: 4,
    logDirsPerBroker: 1,
    config: { [SETTING]: onControllers, 'unclean.leader.election.interval.ms': '600000' },
    brokerConfig: () => ({ [SETTING]: 'false' }),
  })
  const writer = await PartitionWriter.onNew(kafka, [{ name: 'u', assignment: [[1, 2, 3]] }])
  await writer.write(10, [1, 2, 3])
  await kafka.broker(3).kill()
  await kafka.untilFenced(3)
  await writer.write(3, [1, 2])
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  await writer.write(2, [1])
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
}

test("brokers say that unclean elections are off, and Kafka elects by the controllers' own value", async () => {
  await outage('true')
  const [first] = await openSteps(['--bootstrap-server', kafka.bootstrapServers])
  expect(first).toMatchObject({ kind: 'disableUnclean', title: 'Switch unclean leader election off for topic u.' })
  expect(first?.reason).toMatch(/The setting cannot be read/)
  await kafka.start(3)
  await kafka.untilDescribed('u', 'led by 3, which has less', ([view]) => view?.leader === 3)
})

test('set for the topic, it is known, and holds for the controllers', async () => {
  await outage('true')
  const { responses } = await kafka.anyBroker().rpc(IncrementalAlterConfigs, 1, {
    resources: [
      {
        resourceType: TOPIC_RESOURCE,
        resourceName: 'u',
        configs: [{ name: SETTING, configOperation: 0, value: 'false' }],
      },
    ],
    validateOnly: false,
  })
  expect(responses[0]).toMatchObject({ errorCode: 0 })
  await kafka.start(3)
  await kafka.untilAlive([3, 4])
  const kinds = (await openSteps(['--bootstrap-server', kafka.bootstrapServers])).map(({ kind }) => kind)
  expect(kinds).toContain('start')
  expect(kinds).not.toContain('disableUnclean')
  expect((await kafka.describe('u'))[0]).toMatchObject({ leader: -1 })
})
