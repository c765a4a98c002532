import { join } from 'node:path'
import { brokerProperties, type Settings, zookeeperBrokerProperties } from '../harness/server-properties.js'
import type { Setup } from './setups.js'

export interface Ports {
  readonly broker: number
  readonly witness: number
  /** ZooKeeper has it in ZooKeeper mode. */
  readonly controller: number
}

/** How often a leader copies and deletes remote segments. ms */
export const REMOTE_TASK_MS = 100

/** These shorten waits and shrink files. None changes what Kafka accepts on a disk. */
const QUICK: Settings = {
  'broker.heartbeat.interval.ms': '40',
  'initial.broker.registration.timeout.ms': '6000',
  'controller.quorum.election.timeout.ms': '50',
  'controller.quorum.election.backoff.max.ms': '50',
  'controller.quorum.append.linger.ms': '0',
  'controller.quorum.retry.backoff.ms': '5',
  'zookeeper.session.timeout.ms': '3000',
  'zookeeper.connection.timeout.ms': '10000',
  'num.network.threads': '1',
  'num.io.threads': '2',
  'log.index.size.max.bytes': '4096',
  'log.index.interval.bytes': '300',
  // No record is this old, but a damaged time index can say so. Before 3.8, the first check comes only after 30 s.
  'log.retention.ms': String(10 * 365 * 86_400_000),
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '100',
  'log.cleaner.dedupe.buffer.size': '2097152',
  'log.cleaner.backoff.ms': '200',
  'replica.high.watermark.checkpoint.interval.ms': '200',
  'transaction.state.log.num.partitions': '1',
  'metadata.log.max.record.bytes.between.snapshots': '4096',
}

function tiered(root: string): Settings {
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'DeletingRemoteFiles',
    'rsm.config.dir': join(root, 'remote'),
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
    'rlmm.config.remote.log.metadata.initialization.retry.interval.ms': '20',
    'rlmm.config.remote.log.metadata.consumer.fetch.max.wait.ms': '20',
    'remote.fetch.max.wait.ms': '3000',
    'remote.log.manager.task.interval.ms': String(REMOTE_TASK_MS),
  }
}

/** server.properties of broker 1, or of broker 2, which witnesses. */
export function propertiesOf(setup: Setup, id: 1 | 2, root: string, ports: Ports): string {
  const { role, metadataDir, isTiered } = setup
  const port = id === 1 ? ports.broker : ports.witness
  const logDirs = (id === 1 ? setup.logDirs : ['others/witness']).map((dir) => join(root, dir))
  if (role === 'zookeeper') return zookeeperBrokerProperties({ id, port, logDirs, config: QUICK }, ports.controller)
  const voter = role === 'only' ? 1 : 2
  const config = {
    ...QUICK,
    // After a kill, an only node waits this long for its own old session.
    'broker.session.timeout.ms': role === 'only' ? '500' : '3000',
    ...(id === voter && {
      'process.roles': 'broker,controller',
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${ports.controller}`,
    }),
    ...(id === 1 && metadataDir !== null && { 'metadata.log.dir': join(root, metadataDir) }),
    ...(isTiered && tiered(root)),
    // The witness would wait a minute at its stop, for a metadata topic that broker 1 has.
    ...(isTiered &&
      id === 2 && {
        'rlmm.config.remote.log.metadata.common.client.default.api.timeout.ms': '3000',
        'rlmm.config.remote.log.metadata.common.client.request.timeout.ms': '2000',
      }),
  }
  const controller = { id: voter, host: '127.0.0.1', port: ports.controller }
  return brokerProperties({ id, port, logDirs, controller, config })
}
