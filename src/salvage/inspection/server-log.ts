import { count } from '../../lib/text/wording.js'
import { errorCode, type Files, readEnd } from '../files/files.js'
import type { StartCheck } from './check.js'
import { START_CHECKS } from './start-checks.js'

/** What the end of server.log shows of the broker's last start. */
export interface LastStart {
  /** The last characters of the file. */
  readonly end: string
  /** The process has given up. */
  readonly hasExited: boolean
  /** Sentences: its error, and the remedy if the error is known. Null: it logged none. */
  readonly cause: string | null
  /** One sentence, while the broker loads its logs. Null: it does not. */
  readonly recovery: string | null
}

/** A failed start with its stack traces, after the configuration has been printed twice. Bytes. */
const END_BYTES = 512 * 1024
const QUOTED_LENGTH = 240

const STARTED = /Registered .?kafka:type=kafka\.Log4jController|Transition from SHUTDOWN to STARTING/g
/** The beginning of an entry, up to its level, in any usual layout. */
const ENTRY = /^\S.{0,120}?\b(TRACE|DEBUG|INFO|WARN|ERROR|FATAL) /
const EXITED =
  /Exiting Kafka|Encountered fatal fault|Shutdown broker because|Fatal error during \w+ startup|App info kafka\.server for \d+ unregistered/
/** An error about a login can quote the configuration. */
const MAY_HOLD_SECRET = /jaas|sasl|password|secret|token|credential/i

/** `after`: the `end` of an earlier reading, up to which nothing counts. A string: why the file cannot be read. */
export async function readLastStart(files: Files, path: string, after = ''): Promise<LastStart | string> {
  const bytes = await readEnd(files, path, END_BYTES).catch(errorCode)
  if (bytes === null || typeof bytes === 'string') return `${path} cannot be read (${bytes ?? 'ENOENT'}).`
  const log = String(bytes)
  const known = after === '' ? -1 : log.lastIndexOf(after)
  return lastStartIn(known < 0 ? log : log.slice(known + after.length))
}

function lastStartIn(log: string): LastStart {
  const text = log.slice([...log.matchAll(STARTED)].at(-1)?.index ?? 0)
  const hasExited = EXITED.test(text)
  return { end: log.slice(-1_000), hasExited, cause: causeIn(text), recovery: hasExited ? null : recoveryIn(text) }
}

function causeIn(text: string): string | null {
  // A warning about a corrupt segment, for instance, is part of a normal recovery.
  const entries: string[][] = []
  for (const line of text.split('\n')) {
    if (ENTRY.test(line)) entries.push([line])
    else entries.at(-1)?.push(line)
  }
  const errors = entries.filter(([first = '']) => /^(ERROR|FATAL)$/.test(ENTRY.exec(first)?.[1] ?? ''))
  const lines = errors.flat()
  for (const check of Object.values<StartCheck>(START_CHECKS)) {
    const line = lines.find((one) => check.phrase?.test(one))
    if (line === undefined) continue
    // A phrase does not show which file is at fault. Only controllers of another cluster leave no trace on the disks.
    const { otherCluster } = START_CHECKS
    const advice = check === otherCluster ? otherCluster.byHand : 'The check of its disks gives the remedy.'
    return `${quoted(line)} ${advice}`
  }
  const last = errors.at(-1) ?? []
  const line = last.findLast((one) => /^(Caused by: )?[\w.$]+(Exception|Error)\b/.test(one)) ?? last[0]
  return line === undefined ? null : quoted(line)
}

function quoted(line: string): string {
  if (MAY_HOLD_SECRET.test(line)) return 'server.log has an error about a login; read it there.'
  const text = line
    .replace(ENTRY, '')
    .replace(/^\s*(at |Caused by: )/, '')
    .trim()
  return `server.log says: "${text.length > QUOTED_LENGTH ? `${text.slice(0, QUOTED_LENGTH)}...` : text}".`
}

function recoveryIn(text: string): string | null {
  const since = text.slice([...text.matchAll(/Loaded \d+ logs in/g)].at(-1)?.index ?? 0)
  if (!/Recovering \d+ logs from|Recovering unflushed segment|completed in \//.test(since)) return null
  const byDir = new Map([...since.matchAll(/\((\d+)\/(\d+) completed in (.*?)\)/g)].map((match) => [match[3], match]))
  const [done = 0, total = 0] = [1, 2].map((at) =>
    [...byDir.values()].reduce((sum, match) => sum + Number(match[at]), 0),
  )
  const share = total === 0 ? '' : `, ${count(done)} of ${count(total)} so far`
  return `It is still loading its logs${share}. Let it finish: a restart begins the recovery again.`
}
