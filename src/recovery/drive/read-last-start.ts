import { errorCode, type Files, readEnd } from '../../salvage/files/files.js'
import type { Layout } from '../../salvage/files/layout.js'
import { type LastStart, lastStartIn, quotable } from '../../salvage/inspection/server-log.js'
import { endText, runCommand, succeeded } from './run-command.js'

/** Some 5,000 lines. Bytes. */
const END_BYTES = 1024 * 1024
/** ms */
const COMMAND_MS = 20_000

/**
 * Reads a broker's log from its command, or else from its file. A string: why it cannot be read. Null: none is named.
 * @param after the `end` of an earlier reading, up to which nothing counts
 */
export async function readLastStart(
  files: Files,
  { serverLog, logCommand }: Pick<Layout, 'serverLog' | 'logCommand'>,
  after = '',
): Promise<LastStart | string | null> {
  const [program, ...words] = logCommand ?? []
  const fileEnd = async (path: string): Promise<Buffer | string> => {
    const bytes = (await readEnd(files, path, END_BYTES).catch(errorCode)) ?? 'ENOENT'
    return typeof bytes === 'string' ? `${path} cannot be read (${bytes}).` : bytes
  }
  const log = program !== undefined ? await outputOf([program, ...words]) : serverLog && (await fileEnd(serverLog))
  if (log === null || typeof log === 'string') return log
  return lastStartIn(String(log), after) ?? 'The format of its log is not understood; read the log yourself.'
}

async function outputOf(argv: readonly [string, ...string[]]): Promise<Buffer | string> {
  let [stdout, stderr] = [Buffer.alloc(0), Buffer.alloc(0)]
  const result = await runCommand(argv, {
    timeLimitMs: COMMAND_MS,
    signal: new AbortController().signal,
    onLine: () => {},
    onStdout: (chunk) => (stdout = Buffer.concat([stdout, chunk]).subarray(-END_BYTES)),
    onStderr: (chunk) => (stderr = Buffer.concat([stderr, chunk]).subarray(-END_BYTES)),
  })
  // The order between two pipes is lost. A fixed one lets a later reading find the end of this one.
  if (succeeded(result)) return Buffer.concat([stderr, stdout])
  const said = quotable(String(stderr).trim().split('\n').at(-1) ?? '')
  return `The log command failed (${endText(result)})${said ? `: "${said}"` : ''}.`
}
