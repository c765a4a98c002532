/**
 * Bytes that are not a record batch of magic 2, or whose records do not decode. The kind is `oldFormat` for messages of
 * magic 0 or 1, written before Kafka 0.11, and `broken` for anything else.
 */
export class MalformedBatchError extends Error {
  override readonly name = 'MalformedBatchError'

  constructor(
    readonly kind: 'oldFormat' | 'broken',
    message: string,
  ) {
    super(message)
  }
}
