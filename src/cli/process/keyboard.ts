import { closeSync, openSync } from 'node:fs'
import { ReadStream } from 'node:tty'
import { standardInput } from '../../lib/standard-input.js'

// Answers come from stdin. Once stdin has carried a file (`elect --plan -`), they come from the terminal itself: what
// is piped in never answers a question, and a pipe is no reason to skip the confirmation.

const TERMINAL = '/dev/tty'

export interface Keyboard {
  isPresent(): boolean
  /** The caller closes it after the answer. */
  open(): { readonly input: NodeJS.ReadableStream; close(): void }
}

export const systemKeyboard: Keyboard = { isPresent: hasKeyboard, open: openKeyboard }

function hasKeyboard(): boolean {
  if (standardInput() === null) return process.stdin.isTTY === true
  try {
    closeSync(openSync(TERMINAL, 'r'))
    return true
  } catch {
    return false
  }
}

function openKeyboard(): ReturnType<Keyboard['open']> {
  if (standardInput() === null) {
    // Ink unrefs stdin when the list of profiles closes, and Node.js would then exit while it waits for the answer.
    if (process.stdin.isTTY) process.stdin.ref()
    return { input: process.stdin, close(): void {} }
  }
  const input = new ReadStream(openSync(TERMINAL, 'r'))
  return { input, close: () => input.destroy() }
}
