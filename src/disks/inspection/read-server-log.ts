import { posix } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, type Files, readEnd } from '../../hosts/files.js'
import type { LogSources } from '../../hosts/layout.js'
import { commandExitText, commandSucceeded, runCommand } from '../../hosts/run-command.js'
import { quoted } from '../../hosts/shell.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { quotableLogLine } from './log-quotes.js'

/** How much of the end of a server log is read: about 5,000 lines. */
export const END_BYTES = 1024 * 1024
const COMMAND_MS = 20_000
/** How much of each file of a server log is searched on its host. */
const SEARCHED_BYTES = 256 * 1024 * 1024

/** The ends of a server log's streams, a string that says why they cannot be read, or null if no source is configured. */
export async function readStreams(
  files: Files,
  { serverLog, logCommand }: LogSources,
): Promise<Buffer[] | string | null> {
  const [program, ...words] = logCommand ?? []
  if (program !== undefined) return outputOf([program, ...words])
  if (serverLog === null) return null
  const bytes = (await readEnd(files, serverLog, END_BYTES).catch(errorCode)) ?? 'ENOENT'
  return typeof bytes === 'string' ? `${serverLog} cannot be read (${bytes}).` : [bytes]
}

/**
 * Returns the lines of a broker's recent server logs that contain a phrase. A large broker logs more than `END_BYTES`
 * in one start, so the files are searched on the host. If the log comes from a command, the end of its output is
 * returned unfiltered. The result is empty if there is no log to read.
 * @throws InputFileError if the host cannot be reached
 */
export async function searchServerLog(disks: Disks, broker: number, phrase: string): Promise<string> {
  const sources = await disks.logSourcesOf(broker)
  if (sources.logCommand !== null || sources.serverLog === null) {
    const streams = await readStreams(disks, sources)
    return Array.isArray(streams) ? streams.join('\n') : ''
  }
  const { dir, base } = posix.parse(pathOnHost(sources.serverLog))
  const script = `search_server_logs ${[dir, base, String(SEARCHED_BYTES), phrase].map(quoted).join(' ')}`
  return String((await disks.shellOf(broker).run(script, { uses: 'disks/scripts/server-log.sh' })).output)
}

/** The end of what a command prints, or a string that says why it has failed. */
export async function outputOf(
  argv: readonly [string, ...string[]],
  streams: 'stdout' | 'both' = 'both',
): Promise<Buffer[] | string> {
  let [stdout, stderr] = [Buffer.alloc(0), Buffer.alloc(0)]
  const result = await runCommand(argv, {
    timeLimitMs: COMMAND_MS,
    signal: new AbortController().signal,
    onLine: () => {},
    onStdout: (chunk) => (stdout = Buffer.concat([stdout, chunk]).subarray(-END_BYTES)),
    onStderr: (chunk) => (stderr = Buffer.concat([stderr, chunk]).subarray(-END_BYTES)),
  })
  // The true order of stdout and stderr is lost. They stay apart, so that a later call finds where each one ended.
  if (commandSucceeded(result)) return streams === 'both' ? [stderr, stdout] : [stdout]
  const said = quotableLogLine(String(stderr).trim().split('\n').at(-1) ?? '')
  return `The log command failed (${commandExitText(result)})${said ? `: "${said}"` : ''}.`
}

/** The end of a broker's server log, a string that says why it cannot be read, or null if no source is configured. */
export async function readServerLogEnd(files: Files, sources: LogSources): Promise<Buffer | string | null> {
  const streams = await readStreams(files, sources)
  return Array.isArray(streams) ? Buffer.concat(streams) : streams
}
