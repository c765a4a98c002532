import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readMetadataLog } from '../../../src/disks/inspection/metadata-log.js'
import { localDisks } from '../../../src/hosts/hosts.js'
import { ownFolder, recovery } from '../../cli/harness.js'
import { unwrapped } from '../../cli/played.js'
import { freePorts } from '../../real-brokers/harness/free-ports.js'
import { metadataBatches } from '../metadata-log.js'
import { copyOf, recorded, replay } from './docker/replay.js'
import { playNamespace } from './kubernetes/played-namespace.js'

const { path } = ownFolder()
const [brokerPort] = await freePorts(1)
const VOTERS = [0, 1]
const RECOVER = ['recover', '--yes', '--accept', 'staleMetadata', '--disks', '0=emptied', '--time-limit-ms', '1000']

const variablesOf = (id: string, dir: string) => ({
  KAFKA_NODE_ID: id,
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_LISTENERS: `PLAINTEXT://:${brokerPort},CONTROLLER://node-${id}.invalid:9093`,
  KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'node-1.invalid:9093',
  KAFKA_LOG_DIRS: dir,
})

/** Voter 0 of a dynamic quorum of two has a blank volume. The result expects that the quorum was rebuilt on voter 1. */
function loseMajority(dirOf: (node: number) => string) {
  const directoryId = Buffer.alloc(16, 1).toString('base64url')
  mkdirSync(dirOf(0), { recursive: true })
  mkdirSync(join(dirOf(1), '__cluster_metadata-0'), { recursive: true })
  writeFileSync(
    join(dirOf(1), 'meta.properties'),
    `cluster.id=shop\nnode.id=1\nversion=1\ndirectory.id=${directoryId}\n`,
  )
  const batches = metadataBatches('orders', directoryId, 1, VOTERS)
  writeFileSync(join(dirOf(1), '__cluster_metadata-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches))
  return async (printed: string) => {
    expect(printed).toContain('rebuilt the quorum on node 1')
    const voters = [{ id: 1, directoryId, listeners: [{ name: 'CONTROLLER', host: 'node-1.invalid', port: 9093 }] }]
    expect(await readMetadataLog(localDisks, dirOf(1), 'whole')).toMatchObject({ damage: null, voters })
    expect(readFileSync(join(dirOf(0), 'meta.properties'), 'utf8')).toContain('cluster.id=shop\nnode.id=0')
  }
}

test('the quorum of stopped containers is rebuilt through helpers, and then its controller is started', async () => {
  const containers = VOTERS.map((id) => {
    const variables = Object.entries(variablesOf(String(id), path(`data-${id}`))).map((entry) => entry.join('='))
    const copy = copyOf(recorded().b, `node-${id}`, 'shop')
    const Mounts = [{ Type: 'volume', Destination: path(`data-${id}`) }]
    return { ...copy, Path: '/etc/kafka/docker/run', Mounts, Config: { ...copy.Config, User: '', Env: variables } }
  })
  const expectRebuilt = loseMajority((id) => path(`data-${id}`))
  const calls = replay(containers, { shells: '' })
  const { stdout, stderr } = await recovery(...RECOVER, '--docker', 'shop')
  await expectRebuilt(unwrapped(stdout + stderr))
  expect(
    calls()
      .filter((call) => call.startsWith('create '))
      .join(),
  ).toContain('node-1-recovery-controller')
})

test('the quorum of restarting pods is rebuilt while they are held, and then its controller is started', async () => {
  const settings = Object.entries(variablesOf('ORDINAL', 'DATA')).map(
    ([name, value]) => `${name.slice('KAFKA_'.length).toLowerCase().replaceAll('_', '.')}=${value}`,
  )
  const { run, folder } = playNamespace({
    replicas: VOTERS.length,
    container: { command: ['kafka-server-start.sh', 'CONFIG/own'] },
    files: { 'CONFIG/own': settings.join('\n') },
  })
  const expectRebuilt = loseMajority((id) => `${folder}/kafka-${id}-volumes/DATA`)
  await expectRebuilt(await run(...RECOVER))
  const runsController = (id: number) =>
    /"name":"[^"]*controller/.test(readFileSync(join(folder, `kafka-${id}`), 'utf8'))
  expect(VOTERS.map(runsController)).toEqual([false, true])
})
