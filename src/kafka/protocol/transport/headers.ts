import KafkaJsEncoder from 'kafkajs/src/protocol/encoder.js'
import { ApiVersions } from '../rpc/api-versions.js'
import { ByteReader } from '../schema/bytes.js'
import { type AnyRpc, isFlexible } from '../schema/rpc.js'

/** Message headers, where kafkajs knows older ones alone. */

/** kafkajs writes request header 1; header 2 is the same with an empty tag buffer behind it. */
export function requestPayload(body: Buffer, flexible: boolean): KafkaJsEncoder {
  const encoder = new KafkaJsEncoder(body.length + 1)
  if (flexible) encoder.writeBufferInternal(Buffer.of(0))
  encoder.writeBufferInternal(body)
  return encoder
}

/** Flexible answers have a tag buffer in the header, ApiVersions never (KIP-511). */
export function withoutHeader(payload: Buffer, rpc: AnyRpc, version: number): Buffer {
  if (!isFlexible(rpc, version) || rpc.apiKey === ApiVersions.apiKey) return payload
  const reader = new ByteReader(payload)
  reader.skipTags()
  return reader.view(reader.remaining)
}
