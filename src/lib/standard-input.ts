import { fstatSync } from 'node:fs'
import { resolve } from 'node:path'
import { InputFileError } from './input-file-error.js'
import { readLimited } from './read-limited.js'
import { errorText } from './text/error-text.js'

/** The file name that stands for stdin, or for stdout where a file is written. */
export const STANDARD_STREAM = '-'

let contents: Buffer | null = null

/**
 * Reads stdin to its end and keeps it for `standardInput`: a command may read its properties more than once.
 * @throws InputFileError beyond `limitBytes`
 */
export async function loadStandardInput(limitBytes: number): Promise<void> {
  contents = await readLimited(process.stdin, fstatSync(0), limitBytes).catch((error: unknown) => {
    throw new InputFileError(`stdin: ${errorText(error)}`)
  })
}

/** The contents of stdin, if `path` is `-` and `loadStandardInput` has run. Otherwise null. */
export function standardInput(path: string = STANDARD_STREAM): Buffer | null {
  return path === STANDARD_STREAM ? contents : null
}

/** How messages name an input. */
export function inputName(path: string): string {
  return standardInput(path) === null ? path : 'stdin'
}

/** Makes a path absolute. `-` becomes /dev/stdin, since Kafka's tools do not understand it. */
export function absoluteInput(path: string): string {
  return path === STANDARD_STREAM ? '/dev/stdin' : resolve(path)
}

/** Whether only this process can read an absolute path: stdin, or the `<(command)` of a shell. */
export function isOneTimeFile(path: string): boolean {
  return /^\/(dev\/stdin|(dev|proc\/(self|\d+))\/fd\/\d+)$/.test(path)
}
