import { open } from 'node:fs/promises'
import { join } from 'node:path'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn } from '../../kafka/records/read-batches.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { errorText } from '../../lib/text/error-text.js'
import type { SalvagedFile } from '../manifest.js'

/** Read at once; more only for a batch that is larger. Bytes. */
const PIECE_BYTES = 1024 * 1024

/**
 * The record batches of one saved file in their order, some at a time: memory does not grow with the file. They are views on memory that is not used
 * again.
 *
 * @param onBytes gets the file's bytes in their order
 * @throws InputFileError in one line
 */
export async function* savedBatches(
  folder: string,
  { path, bytes }: Pick<SalvagedFile, 'path' | 'bytes'>,
  onBytes: (bytes: Buffer) => void = () => {},
): AsyncGenerator<readonly RecordBatch[], void, undefined> {
  const whole = join(folder, path)
  try {
    const file = await open(whole, 'r')
    try {
      let rest: Buffer = Buffer.alloc(0)
      let pieceBytes = PIECE_BYTES
      // What is behind the manifest's size was not saved for good (an interrupted take).
      for (let at = 0; at < bytes; ) {
        const buffer = Buffer.allocUnsafe(rest.length + Math.min(pieceBytes, bytes - at))
        rest.copy(buffer)
        const { bytesRead } = await file.read(buffer, rest.length, buffer.length - rest.length, at)
        if (bytesRead === 0) throw new InputFileError(`${whole}: is shorter than its manifest says`)
        const read = buffer.subarray(0, rest.length + bytesRead)
        onBytes(read.subarray(rest.length))
        at += bytesRead
        const batches = [...batchesIn(read)]
        rest = read.subarray(batches.reduce((sum, batch) => sum + batch.bytes.length, 0))
        // A batch larger than a piece is not copied for each further one.
        pieceBytes = batches.length === 0 ? pieceBytes * 2 : PIECE_BYTES
        if (batches.length > 0) yield batches
      }
      if (rest.length > 0) throw new InputFileError(`${whole}: ends in the middle of a record batch`)
    } finally {
      await file.close()
    }
  } catch (error) {
    if (error instanceof InputFileError) throw error
    if (error instanceof MalformedBatchError) {
      throw new InputFileError(`${whole}: holds no records that this program reads: ${error.message}`)
    }
    throw new InputFileError(`${whole}: cannot be read (${errorText(error)})`)
  }
}
