import KafkaJsEncoder from 'kafkajs/src/protocol/encoder.js'
import { ApiVersions } from '../rpc/api-versions.js'
import { ByteReader } from '../schema/bytes.js'
import { type AnyRpc, isFlexible } from '../schema/rpc.js'

/** The headers of flexible versions (KIP-482), which kafkajs does not support. */

/** kafkajs writes version 1 of the request header. Version 2 only appends a tag buffer, which is added here. */
export function requestPayload(body: Buffer, flexible: boolean): KafkaJsEncoder {
  const encoder = new KafkaJsEncoder(body.length + 1)
  if (flexible) encoder.writeBufferInternal(Buffer.of(0))
  encoder.writeBufferInternal(body)
  return encoder
}

/** Skips the tag buffer in a flexible response's header. An ApiVersions response never has one (KIP-511). */
export function withoutHeader(payload: Buffer, rpc: AnyRpc, version: number): Buffer {
  if (!isFlexible(rpc, version) || rpc.apiKey === ApiVersions.apiKey) return payload
  const reader = new ByteReader(payload)
  reader.skipTags()
  return reader.view(reader.remaining)
}
