import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FILE_MODE, inStateFolder } from '../../kafka/config/state-folder.js'
import { refuseInLogDir } from '../../lib/files/log-directories.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { packageVersion } from '../../lib/files/package-version.js'

/** A chain of causes can be a cycle. */
const MAX_CAUSES = 4
/** A line of a stack, with the function if it has a name, and the file's name, line and column without its folders. */
const FRAME = /^ {4}at (?:((?:async |new )?[\w$#.<>]+) (?:\[as \w+\] )?\()?(?:.*\/)?([\w.:-]+:\d+:\d+)\)?$/

/**
 * Returns a function that writes an internal error to a private file, and returns the line for the operator. It never throws.
 *
 * An error's message can quote any value that the program held: Node.js says `Received type string ('hunter2')`, and V8
 * names the key in `Cannot read properties of undefined (reading 'KEY')`. No filter knows every secret and record, so
 * the message appears neither in the file nor in the line. The version and the stack identify the failed expression.
 */
export function internalErrorReporter(program: string): (error: Error) => string {
  // A console can meet the same error at each refresh, and a command for each partition.
  const files = new Map<string, string | null>()
  return (error) => {
    const lines = describe(error, MAX_CAUSES)
    const platform = `Node.js ${process.versions.node} on ${process.platform}-${process.arch}`
    const report = [`${program} ${packageVersion()}`, platform, '', ...lines, ''].join('\n')
    const file = files.get(report) ?? writeReport(report, files.size + 1)
    files.set(report, file)
    const evidence = file ?? `this line, since no file could be written: ${report.trim().replace(/\s*\n\s*/g, ', ')}`
    return `internal error (a bug in this program). Run "kafka-recovery status" to see what is left to do, and try again. Please report it with ${evidence}`
  }
}

function describe(error: unknown, causes: number): string[] {
  if (!(error instanceof Error)) return [`a thrown ${typeof error}`]
  const code = 'code' in error && /^E[A-Z_]+$/.test(String(error.code)) ? ` [${error.code}]` : ''
  const cause = error.cause === undefined || causes === 0 ? [] : ['caused by', ...describe(error.cause, causes - 1)]
  return [error.constructor.name + code, ...framesOf(error), ...cause]
}

/** A stack begins with the message, whose own lines can look like frames: a record may hold another program's stack. */
function framesOf({ stack = '', message }: Error): string[] {
  // If the message was replaced later, its end in the stack is unknown.
  if (!stack.includes(message)) return []
  return stack
    .split('\n')
    .slice(message.split('\n').length)
    .flatMap((line) => {
      const [, name = '<anonymous>', place] = FRAME.exec(line) ?? []
      return place === undefined ? [] : `    at ${name} (${place})`
    })
}

/** Returns the file's path, or null if no folder can be written. */
function writeReport(report: string, number: number): string | null {
  const name = `${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}-${process.pid}-${number}.txt`
  for (const folder of [errorsFolder, temporaryFolder]) {
    try {
      const path = join(folder(), name)
      writeFileSync(path, report, { mode: FILE_MODE, flag: 'wx' })
      return path
    } catch {
      // This failure must not hide the error that is being reported.
    }
  }
  return null
}

function errorsFolder(): string {
  const folder = inStateFolder('errors')
  makeFolder(folder)
  return folder
}

function temporaryFolder(): string {
  refuseInLogDir(tmpdir())
  return mkdtempSync(join(tmpdir(), 'kafka-recovery-error-'))
}
