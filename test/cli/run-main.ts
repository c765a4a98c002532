import { join } from 'node:path'
import { Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import pLimit from 'p-limit'
import { inject } from 'vitest'
import { runCommandLine } from '../../src/cli/main.js'
import type { Interruption } from '../../src/cli/process/interruption.js'

export type Program = 'kafka-recovery' | 'kafka-unclean-recovery'
type Environment = Readonly<Record<string, string | undefined>>

export interface Ran {
  readonly exit: number
  readonly stdout: string
  readonly stderr: string
}

/** The executable of this run's build; in a project without a build, that of the checkout. */
export function bin(program: string): string {
  return join(inject('packageRoot') ?? fileURLToPath(new URL('../..', import.meta.url)), 'bin', `${program}.js`)
}

export function uninterrupted(): Interruption {
  return { signal: new AbortController().signal, exit: null, whileReading: (work) => work, deferTo() {}, dispose() {} }
}

export interface Surroundings {
  /** Variables on top of the test's own; undefined removes one. */
  readonly env?: Environment
  readonly cwd?: string
}

const oneAtATime = pLimit(1)
let running = 0
let ownScript = ''

/**
 * Runs a command line in this process as the executable does, with the same output, error reports and exit code.
 * A process has one environment and one working directory, so runs that change them take turns.
 */
export function runMain(program: string, args: readonly string[], { env, cwd }: Surroundings = {}): Promise<Ran> {
  const isPlain = env === undefined && cwd === undefined
  if (isPlain && oneAtATime.activeCount === 0) return runHere(program, args)
  return oneAtATime(async () => {
    if (running > 0) throw new Error('env or cwd would change under a running command: give `executable: true`')
    const ownEnv = Object.fromEntries(Object.keys(env ?? {}).map((name) => [name, process.env[name]]))
    const ownCwd = process.cwd()
    process.chdir(cwd ?? ownCwd)
    setEnvironment(env ?? {})
    try {
      return await runHere(program, args)
    } finally {
      setEnvironment(ownEnv)
      process.chdir(ownCwd)
    }
  })
}

async function runHere(program: string, args: readonly string[]): Promise<Ran> {
  const [stdout, stderr] = [new Pipe(), new Pipe()]
  if (running++ === 0) ownScript = process.argv[1] ?? ''
  // Printed commands begin with the script that was started.
  process.argv[1] = bin(program)
  try {
    const exit = await runCommandLine(program, args, { stdout, stderr }, uninterrupted())
    return { exit, stdout: stdout.text, stderr: stderr.text }
  } finally {
    if (--running === 0) process.argv[1] = ownScript
  }
}

function setEnvironment(env: Environment): void {
  for (const [name, value] of Object.entries(env)) {
    if (value === undefined) delete process.env[name]
    else process.env[name] = value
  }
}

class Pipe extends Writable {
  readonly #chunks: Buffer[] = []

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#chunks.push(chunk)
    done()
  }

  /** Without the final newline, as execa gives it. */
  get text(): string {
    return Buffer.concat(this.#chunks).toString().replace(/\n$/, '')
  }
}
