import { type LastBrokerStart, lastStartInServerLog, quotableLogLine } from '../../disks/inspection/server-log.js'
import { errorCode, type Files, readEnd } from '../../hosts/files.js'
import type { Layout } from '../../hosts/layout.js'
import { commandExitText, commandSucceeded, runCommand } from '../../hosts/run-command.js'

/** How much of the end of a server log is read: about 5,000 lines. */
const END_BYTES = 1024 * 1024
const COMMAND_MS = 20_000

/**
 * Reads what a broker's server log says about its last start, from the log command or else from the file. Returns a string that
 * says why the log cannot be read, or null if neither source is configured.
 * @param after the `end` of an earlier result. Entries up to there are ignored.
 */
export async function readLastStartFromServerLog(
  files: Files,
  { serverLog, logCommand }: Pick<Layout, 'serverLog' | 'logCommand'>,
  after = '',
): Promise<LastBrokerStart | string | null> {
  const [program, ...words] = logCommand ?? []
  const fileEnd = async (path: string): Promise<Buffer | string> => {
    const bytes = (await readEnd(files, path, END_BYTES).catch(errorCode)) ?? 'ENOENT'
    return typeof bytes === 'string' ? `${path} cannot be read (${bytes}).` : bytes
  }
  const log = program !== undefined ? await outputOf([program, ...words]) : serverLog && (await fileEnd(serverLog))
  if (log === null || typeof log === 'string') return log
  return lastStartInServerLog(String(log), after) ?? 'The format of its log is not understood; read the log yourself.'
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
  // The true order of stdout and stderr is lost. Joining them in a fixed order lets a later call find where this one ended.
  if (commandSucceeded(result)) return Buffer.concat([stderr, stdout])
  const said = quotableLogLine(String(stderr).trim().split('\n').at(-1) ?? '')
  return `The log command failed (${commandExitText(result)})${said ? `: "${said}"` : ''}.`
}
