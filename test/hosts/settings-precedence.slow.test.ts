import { appendFileSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Hosts } from '../../src/hosts/hosts.js'
import type { TopicConfig } from '../../src/kafka/cluster/snapshot.js'
import { encodeMetadataRecord, metadataRecord } from '../../src/kafka/protocol/metadata-log/record-frame.js'
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../src/kafka/protocol/rpc/describe-configs.js'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { NodeReader } from '../../src/recovery/read/read-nodes.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { played } from '../cli/played.js'

interface Levels {
  readonly topic?: string
  /** For nodes 1, 2 and 3, as is `files`. */
  readonly nodes?: readonly string[]
  readonly cluster?: string
  /** Null: the node's host cannot be read. */
  readonly files?: readonly (string | null)[]
}

/** The settings of a topic as the disks of a blackout give them. */
async function configWith(name: string, { topic, nodes = [], cluster, files = [] }: Levels): Promise<TopicConfig> {
  const { folder } = await played(loadNamedScenario('blackout'))
  const set = (resourceType: number, resourceName: string, value: string | null = null) =>
    encodeMetadataRecord(metadataRecord('Config', { resourceType, resourceName, name, value }))
  const values = [
    set(TOPIC_RESOURCE, 'orders', topic),
    set(BROKER_RESOURCE, '', cluster),
    ...nodes.map((value, index) => set(BROKER_RESOURCE, String(index + 1), value)),
  ]
  const log = join(folder, '1', 'a', '__cluster_metadata-0')
  const segment = readdirSync(log).find((file) => file.endsWith('.log'))!
  const base = Number.parseInt(segment, 10)
  const records = values.map((value, index) => ({ offset: base + index, timestamp: 1, key: null, value, headers: [] }))
  appendFileSync(join(log, segment), encodeBatch({ records, leaderEpoch: 100 }))
  for (const [index, value] of files.entries()) {
    const file = join(folder, `server-${index + 1}.properties`)
    if (value === null) rmSync(file)
    else appendFileSync(file, `\n${name}=${value}\n`)
  }
  const hosts = new Hosts({ hostPrefix: ['env'], serverProperties: join(folder, 'server-{broker}.properties') })
  onTestFinished(() => hosts.close())
  const read = await new NodeReader(hosts).read([{ id: 1, host: '127.0.0.1' }])
  if (typeof read === 'string') throw new Error(read)
  return read.image!.topicConfigs.get('orders')!
}

test.each<[Levels, boolean | null]>([
  [{}, false],
  [{ files: ['false', 'true'] }, true],
  [{ cluster: 'true', files: ['false', 'false', 'false'] }, true],
  [{ cluster: 'false', files: ['true', null] }, false],
  [{ nodes: ['false', 'true'], cluster: 'false' }, true],
  [{ nodes: ['false', 'false', 'false'], cluster: 'true' }, false],
  [{ topic: 'false', nodes: ['true'], cluster: 'true' }, false],
  [{ files: ['false', null] }, null],
  [{ files: [`\${env:UNCLEAN}`] }, null],
])('unclean election with %j is %s', async (levels, expected) => {
  expect((await configWith('unclean.leader.election.enable', levels)).uncleanLeaderElection).toBe(expected)
})

test.each<[string, Levels, Partial<TopicConfig>]>([
  ['min.insync.replicas', { files: ['3', '3', '3'] }, { minInsyncReplicas: 3 }],
  ['min.insync.replicas', { nodes: ['3', '3', '3'], cluster: '2' }, { minInsyncReplicas: 3 }],
  ['min.insync.replicas', { nodes: ['3'], cluster: '2' }, { minInsyncReplicas: null }],
  ['log.cleanup.policy', { nodes: ['compact'], cluster: 'delete' }, { cleanupPolicy: 'compact' }],
  ['log.cleanup.policy', { files: ['compact'] }, { cleanupPolicy: 'compact' }],
])('%s with %j gives %j', async (name, levels, expected) => {
  expect(await configWith(name, levels)).toMatchObject(expected)
})
