import { basename } from 'node:path'
import { expect } from 'vitest'
import type { Disk } from '../../hosts/faults.js'
import type { Stage } from '../guided/stage.js'

const VALUES = Array.from({ length: 50 }, (_, index) => `record ${index}`)

/** Writes an unreplicated topic with a partition in each directory of broker 1, and stops that broker. */
export async function stoppedWithRecords(
  stage: Stage,
  topic: string,
): Promise<{ disk: Disk; expectRecords(): Promise<void> }> {
  const { kafka } = stage
  await kafka.createTopics([stage.topic(topic, [1])])
  for (const partition of [0, 1]) await kafka.produce(topic, partition, VALUES)
  const broker = kafka.broker(1)
  await broker.stop()
  const partition = [0, 1].find((one) => basename(broker.logDirOf(topic, one)) === 'disk2')
  expect(partition).toBeDefined()
  return {
    disk: { a: broker.logDirs[0]!, b: broker.logDirs[1]!, log: `${topic}-${partition}` },
    async expectRecords() {
      for (const one of [0, 1])
        expect((await kafka.consume(topic, one)).map(({ value }) => String(value))).toEqual(VALUES)
      expect(await stage.auditor.faults([0, 1].map((one) => ({ topic, partition: one, values: VALUES })))).toEqual([])
    },
  }
}
