import { createReadStream } from 'node:fs'
import { codeOf } from '../text/error-text.js'

const NEWLINE = 10

/** The lines of a file of any size, without their newlines. A missing file has none. @throws the system's error */
export async function* linesIfThere(path: string): AsyncGenerator<Buffer, void, undefined> {
  const begun: Buffer[] = []
  try {
    for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
      let start = 0
      for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, start)) {
        yield Buffer.concat([...begun.splice(0), chunk.subarray(start, end)])
        start = end + 1
      }
      if (start < chunk.length) begun.push(chunk.subarray(start))
    }
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error
  }
  if (begun.length > 0) yield Buffer.concat(begun)
}
