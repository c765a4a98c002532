import type { Settings } from '../real-brokers/harness/server-properties.js'
import { IS_KUBERNETES } from './guest.js'

export const NODES = [1, 2, 3]
export const CLUSTER_ID = 'a2Fma2EtaW4tYS1ndWVzdA'

/** machine/guest.sh forwards these ports from loopback. */
export const clientPort = (node: number): number => (IS_KUBERNETES ? 19090 : 18090) + node
export const controllerPort = (node: number): number => 18190 + node

export const BOOTSTRAP_SERVERS = NODES.map((node) => `127.0.0.1:${clientPort(node)}`).join()

/** The settings of every combined node. An emulated node needs long timeouts, and should wake up rarely. */
export const NODE_SETTINGS: Settings = {
  'process.roles': 'broker,controller',
  'controller.listener.names': 'CONTROLLER',
  'min.insync.replicas': '2',
  'auto.create.topics.enable': 'false',
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',

  'initial.broker.registration.timeout.ms': '600000',
  'broker.session.timeout.ms': '24000',
  'broker.heartbeat.interval.ms': '4000',
  'controller.quorum.fetch.timeout.ms': '10000',
  'controller.quorum.election.timeout.ms': '10000',
  'controller.quorum.request.timeout.ms': '30000',
  'offsets.commit.timeout.ms': '20000',

  'controller.quorum.retry.backoff.ms': '500',
  'metadata.max.idle.interval.ms': '5000',
  'replica.fetch.wait.max.ms': '3000',
  'num.network.threads': '1',
  'num.io.threads': '2',
  'background.threads': '2',
  'group.coordinator.threads': '1',
  'log.cleaner.dedupe.buffer.size': '2097152',
}

/** These loggers write ten lines a second while there is no quorum, or a thousand at each start. */
const BUSY_LOGGERS = ['image.loader.MetadataLoader', 'clients.NetworkClient', 'common.config.AbstractConfig']

/** The emulator must translate whatever the JVM compiles, so the JVM compiles only the hottest methods. */
export const KAFKA_OPTS = [
  '-XX:CompileThresholdScaling=10',
  ...BUSY_LOGGERS.map((name) => `-Dorg.slf4j.simpleLogger.log.org.apache.kafka.${name}=error`),
].join(' ')
