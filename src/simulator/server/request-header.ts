import { ByteReader } from '../../kafka/protocol/schema/bytes.js'

export interface RequestHeader {
  readonly apiKey: number
  readonly version: number
  readonly correlationId: number
  readonly clientId: string | null
  readonly body: Buffer
}

/**
 * Reads request header 1, or 2 (with a tag buffer) for flexible versions.
 * @param isFlexible whether that version of that API has header 2
 * @throws MalformedMessageError when the frame is cut short
 */
export function readRequestHeader(
  frame: Buffer,
  isFlexible: (apiKey: number, version: number) => boolean,
): RequestHeader {
  const reader = new ByteReader(frame)
  const apiKey = reader.int16()
  const version = reader.int16()
  const correlationId = reader.int32()
  const length = reader.int16()
  const clientId = length < 0 ? null : reader.utf8(length)
  if (isFlexible(apiKey, version)) reader.skipTags()
  return { apiKey, version, correlationId, clientId, body: reader.view(reader.remaining) }
}

/** Frames a response: the length, the correlation id, the tag buffer if the header has version 1, and the body. */
export function frameResponse(correlationId: number, hasTagBuffer: boolean, body: Buffer): Buffer {
  const head = Buffer.alloc(hasTagBuffer ? 9 : 8)
  head.writeInt32BE(head.length - 4 + body.length, 0)
  head.writeInt32BE(correlationId, 4)
  return Buffer.concat([head, body])
}
