import { ErrorCode } from '../protocol/error-codes.js'
import { BROKER_RESOURCE } from '../protocol/rpc/describe-configs.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { describeConfigs } from './describe-configs.js'
import { readMetadata } from './read-metadata.js'

/**
 * Whether a connection reaches the expected broker. A tunnel or --broker-endpoint may lead to another broker, or
 * another cluster. `unconfirmed` means that the cluster id matches but the broker id cannot be checked, because
 * DescribeConfigs is not permitted or not supported.
 */
export type Identity =
  | { readonly kind: 'confirmed' }
  | { readonly kind: 'unconfirmed'; readonly text: string }
  | { readonly kind: 'wrong'; readonly text: string }

/**
 * Checks the cluster id with Metadata, and the broker id with DescribeConfigs, which any other broker answers with
 * error 42 (measured). @throws TransportError
 */
export async function identify(
  link: BrokerLink,
  brokerId: number,
  clusterId: string,
  timeoutMs: number,
): Promise<Identity> {
  const [metadata, configs] = await Promise.all([
    readMetadata(link, [], timeoutMs),
    describeConfigs(link, BROKER_RESOURCE, [String(brokerId)], ['broker.id', 'node.id'], timeoutMs),
  ]).catch(async (error: unknown) => {
    if (!(error instanceof TransportError && error.failure === 'unsupported')) throw error
    return [await readMetadata(link, [], timeoutMs), null] as const
  })
  if (metadata.clusterId !== clusterId) {
    return {
      kind: 'wrong',
      text: `what answers for broker ${brokerId} belongs to cluster ${metadata.clusterId}: check its advertised.listeners, the tunnel or --broker-endpoint`,
    }
  }
  if (configs === null) {
    return {
      kind: 'unconfirmed',
      text: `the identity of broker ${brokerId} is not confirmed: it does not offer DescribeConfigs`,
    }
  }
  const [result] = configs
  if (result?.errorCode === 0) return { kind: 'confirmed' }
  if (result?.errorCode === ErrorCode.INVALID_REQUEST) {
    return {
      kind: 'wrong',
      text: `what answers for broker ${brokerId} is another broker: check its advertised.listeners, the tunnel or --broker-endpoint`,
    }
  }
  return {
    kind: 'unconfirmed',
    text: `the identity of broker ${brokerId} is not confirmed: that needs DescribeConfigs on the cluster`,
  }
}
