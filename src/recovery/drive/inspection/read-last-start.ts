import { parseServerLog } from '../../../disks/inspection/log-formats.js'
import { quotedOutputText } from '../../../disks/inspection/log-quotes.js'
import { END_BYTES, outputOf, readStreams } from '../../../disks/inspection/read-server-log.js'
import { type LastBrokerStart, lastStartInServerLog } from '../../../disks/inspection/server-log.js'
import { type Files, readEnd, unusable } from '../../../hosts/files.js'
import type { Layout, LogSources } from '../../../hosts/layout.js'

/**
 * Reads what a broker's server log says about its last start, from the log command or else from the file. Returns a
 * string that says why the log cannot be read, or null if neither source is configured.
 * @param after the `end` of an earlier result, up to which entries are ignored. If it is given, `otherLogs` are not
 * read, because they have no fixed place to continue from.
 */
export async function readLastStartFromServerLog(
  files: Files,
  { serverLog, logCommand, otherLogs }: LogSources,
  after?: LastBrokerStart['end'],
): Promise<LastBrokerStart | string | null> {
  const log = await readStreams(files, { serverLog, logCommand })
  if (log === null || typeof log === 'string') return log
  const hasOthers = after === undefined && logCommand == null && serverLog !== null && otherLogs !== undefined
  const streams = [log, hasOthers ? await logsNewerThan(files, serverLog, otherLogs) : []].flat().map(String)
  return lastStartInServerLog(streams, after) ?? unknownFormatText(streams.join('\n'))
}

function unknownFormatText(log: string): string {
  const { output } = parseServerLog(log)
  const quote = output.length === 0 ? '' : ` ${quotedOutputText(output)}`
  return `The format of its log is not understood; read the log yourself.${quote}`
}

/**
 * Reads the output of a start that failed before Kafka opened its server log. A JVM that cannot start leaves server.log
 * as the last good run wrote it. The result has the newest of the other files, if that is newer than the server log,
 * and then the journal from the later of these two times on. All times are of the host's own clock, and a log that
 * cannot be read is left out.
 */
async function logsNewerThan(
  files: Files,
  serverLog: string,
  others: NonNullable<Layout['otherLogs']>,
): Promise<Buffer[]> {
  const timeOf = async (path: string) => (await files.stat(path).catch(unusable))?.modifiedAt ?? 0
  const [since = 0, ...times] = await Promise.all([serverLog, ...others.files].map(timeOf))
  const latest = Math.max(since, ...times)
  const file = latest > since ? others.files[times.indexOf(latest)] : undefined
  const [program, ...words] = others.journal ?? []
  const logs = await Promise.all([
    file && readEnd(files, file, END_BYTES).catch(unusable),
    program && outputOf([program, ...words, `--since=@${Math.floor(latest)}`], 'stdout'),
  ])
  return logs.flat().filter((log) => Buffer.isBuffer(log))
}
