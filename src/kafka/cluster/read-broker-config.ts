import { listOf } from '../config/java-properties.js'
import { errorName } from '../protocol/error-codes.js'
import { BROKER_RESOURCE } from '../protocol/rpc/describe-configs.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerConfigRead } from './answers.js'
import { describeConfigs } from './describe-configs.js'
import type { ClusterSession } from './session.js'
import { staticVotersIn } from './voter-set.js'

const KEYS = [
  'log.dirs',
  'log.dir',
  'metadata.log.dir',
  'process.roles',
  'controller.quorum.voters',
  'zookeeper.connect',
  'zookeeper.metadata.migration.enable',
  'min.insync.replicas',
  'offsets.topic.replication.factor',
] as const

/** No request names a broker's release, and Kafka 3.7 brought version 16 of Fetch. */
const FETCH = { apiKey: 1, versionOfKafka37: 16 }

/**
 * Reads a broker's configuration from that broker, since any other answers INVALID_REQUEST (measured on 4.4.0). It
 * needs DESCRIBE_CONFIGS on the cluster. Never fails: an unavailable broker gives `notRead`.
 */
export async function readBrokerConfig(session: ClusterSession, broker: number): Promise<BrokerConfigRead> {
  const link = session.connections.link(broker)
  if (link === null) return notRead(`the configuration of broker ${broker} is not known: its address is in no list`)
  try {
    const [result] = await describeConfigs(link, BROKER_RESOURCE, [String(broker)], KEYS, session.requestTimeoutMs)
    if (result === undefined || result.errorCode !== 0) {
      const why = result === undefined ? 'no answer for it' : errorName(result.errorCode)
      return notRead(
        `the configuration of broker ${broker} is not known: ${why} (needs DescribeConfigs on the cluster)`,
      )
    }
    const entriesOf = (key: (typeof KEYS)[number]) =>
      listOf(result.configs.find(({ name }) => name === key)?.value ?? '')
    const logDirs = entriesOf('log.dirs').length > 0 ? entriesOf('log.dirs') : entriesOf('log.dir')
    const processRoles = entriesOf('process.roles')
    const [named] = entriesOf('metadata.log.dir')
    const metadataLogDir = processRoles.length === 0 ? null : (named ?? logDirs[0] ?? null)
    const voters = staticVotersIn(entriesOf('controller.quorum.voters'))
    const zookeeper =
      processRoles.length > 0 ? [] : entriesOf('zookeeper.connect').map((server) => server.replace(/\/.*/, ''))
    const [minIsr] = entriesOf('min.insync.replicas')
    const [offsetsReplicas] = entriesOf('offsets.topic.replication.factor')
    const { apis } = (await link.connection(session.requestTimeoutMs)).versions
    // Before 3.7, Kafka enforces min.insync.replicas even on a partition that has fewer replicas than that.
    const isStrict = (apis.get(FETCH.apiKey)?.max ?? 0) < FETCH.versionOfKafka37
    return {
      kind: 'read',
      config: { logDirs, metadataLogDir, processRoles },
      ...(voters.length === 0 ? {} : { voters }),
      ...(zookeeper.length > 0 && { zookeeper }),
      ...(entriesOf('zookeeper.metadata.migration.enable').includes('true') && { isMigrating: true }),
      ...(isStrict && minIsr !== undefined && { strictMinIsr: Number(minIsr) }),
      ...(offsetsReplicas !== undefined && { offsetsReplicas: Number(offsetsReplicas) }),
    }
  } catch (error) {
    if (!(error instanceof TransportError)) throw error
    return notRead(`the configuration of broker ${broker} is not known: ${error.message}`)
  }
}

function notRead(text: string): BrokerConfigRead {
  return { kind: 'notRead', text }
}
