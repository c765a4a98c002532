import { readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { internalErrorReporter } from '../../../src/cli/process/internal-error.js'
import { OffsetTooLargeError } from '../../../src/kafka/cluster/offset.js'
import { packageVersion } from '../../../src/lib/files/package-version.js'
import { errorText, onInternalError, uncaughtError } from '../../../src/lib/text/error-text.js'
import { startProgram } from '../../terminal/harness/screen-program.js'
import { bin, ownFolder, simulators } from '../harness.js'

const folder = ownFolder()
const simulated = simulators()
const SECRET = 'hunter2'
const LINE = /internal error \(a bug in this program\)\. Run "kafka-recovery status" .* report it with (\S+\.txt)/

/** Checks the line and the file that it names, and returns the file's path. */
async function expectReport(line: string): Promise<string> {
  expect(line).toMatch(LINE)
  const path = LINE.exec(line)![1]!
  const report = await readFile(path, 'utf8')
  expect(report).toContain(`recovery ${packageVersion()}`)
  expect(report).toMatch(/^ {4}at \S+ \(\S+:\d+:\d+\)$/m)
  expect(line + report).not.toContain(SECRET)
  expect([(await stat(path)).mode & 0o777, (await stat(dirname(path))).mode & 0o777]).toEqual([0o600, 0o700])
  return path
}

function textOf(fail: () => unknown): Promise<string> {
  onInternalError(reporter)
  return Promise.resolve().then(fail).then(String, errorText)
}
const reporter = internalErrorReporter('kafka-recovery')
const withFrame = `a record\n    at ${SECRET} (${SECRET}.js:1:2)`
const uncaught = (value: unknown) => () => Promise.reject(uncaughtError(value))

test.each<[string, () => unknown]>([
  ['a key', () => JSON.parse('null')[SECRET]],
  ['an argument', () => Buffer.alloc(SECRET as never)],
  ['a line that looks like a frame', () => Promise.reject(new RangeError(withFrame))],
  ['a cause and its properties', uncaught(Object.assign(new Error(withFrame), { code: SECRET, name: SECRET }))],
  ['a message that was replaced', uncaught(Object.assign(new Error(withFrame), { message: 'another' }))],
  ['a thrown string', uncaught(withFrame)],
])('an internal error is reported without the secret in %s', async (_, fail) => {
  await expectReport(await textOf(fail))
})

test.each<[string, () => unknown]>([
  ['a missing file', () => readFile(folder.path('missing'))],
  ['a path with a null byte', () => readFile('\0')],
  ['a malformed URL', () => new URL('nothing')],
  ['damaged JSON', () => JSON.parse('{')],
  ['an offset that is too large', () => Promise.reject(new OffsetTooLargeError('too large'))],
])('%s is no internal error', async (_, fail) => {
  expect(await textOf(fail)).not.toContain('internal error')
})

test('an error that repeats has one file', () => {
  const lines = [1, 2].map((number) => reporter(new TypeError(`partition ${number}`)))
  expect(lines[1]).toBe(lines[0])
})

test('without a state folder the file is a temporary one, and without any folder the line has the stack', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  await writeFile(folder.path('file'), '')
  vi.stubEnv('KAFKA_RECOVERY_HOME', folder.path('file'))
  vi.stubEnv('TMPDIR', folder.path('.'))
  expect(await expectReport(reporter(new TypeError(SECRET)))).toContain('kafka-recovery-error-')
  vi.stubEnv('TMPDIR', folder.path('file'))
  expect(reporter(new TypeError(SECRET))).toMatch(/no file could be written: kafka-recovery \d.*, TypeError, at /)
})

/** The options of Node.js that run this code before the program. */
async function planted(code: string): Promise<string[]> {
  await writeFile(folder.path('bug.cjs'), code)
  return ['--require', folder.path('bug.cjs')]
}

const onConnect = (code: string): string =>
  `require('node:diagnostics_channel').subscribe('net.client.socket', () => { ${code} })`
const BUGS = {
  awaited: `process.stdout.write = () => { delete process.stdout.write; undefined.${SECRET} }`,
  uncaught: onConnect(`throw new Error('${SECRET}')`),
  rejected: onConnect(`Promise.reject('${SECRET}')`),
}
const ARGS = {
  'kafka-recovery': ['status'],
  'kafka-unclean-recovery': ['--all-offline-partitions', '--show-replica-info'],
}

test.each([
  ['kafka-recovery', 'awaited', false],
  ['kafka-recovery', 'uncaught', true],
  ['kafka-unclean-recovery', 'awaited', false],
  ['kafka-unclean-recovery', 'rejected', true],
] as const)('%s exits with 1 and one line after a bug that is %s (JSON: %s)', async (program, bug, isJson) => {
  const { server } = await simulated('three-lags')
  const args = [...(await planted(BUGS[bug])), bin(program), ...ARGS[program], ...server, ...(isJson ? ['--json'] : [])]
  const { exitCode, stdout, stderr } = await execa(process.execPath, args, { reject: false, stdin: 'ignore' })
  await expectReport(isJson ? JSON.parse(stdout).error.message : stderr)
  expect(exitCode).toBe(1)
  expect(stdout + stderr).not.toMatch(new RegExp(`${SECRET}|^ +at `, 'm'))
})

test('the console restores the terminal, and then reports the error', async () => {
  const { server } = await simulated('three-lags')
  const bug = await planted(`process.on('SIGWINCH', () => { throw new Error('${SECRET}') })`)
  const command = [process.execPath, ...bug, bin('kafka-recovery'), ...server]
  // The shell keeps the terminal open, so that its modes can be read.
  const screen = startProgram('sh', ['-c', '"$@"; echo "exit $?"; read line', 'sh', ...command], {
    columns: 300,
    env: { KAFKA_RECOVERY_HOME: folder.path('console') },
  })
  onTestFinished(() => screen.dispose())
  await screen.waitFor('Partitions')
  screen.resize(300, 30)
  await screen.waitFor('exit 1')
  expect(screen.state).toMatchObject({
    alternateScreen: false,
    cursorVisible: true,
    bracketedPaste: false,
    cooked: true,
  })
  await expectReport(screen.text())
  expect(screen.raw).not.toContain(SECRET)
  expect(await readdir(folder.path('console/errors'))).toHaveLength(1)
})
