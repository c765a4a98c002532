import { codeOf, onInternalError, uncaughtError } from '../lib/text/error-text.js'
import type { BuildProgram, CommandContext } from './process/context.js'
import { CliError, EXIT, exitOfError, messageOf } from './process/exit.js'
import type { Interruption } from './process/interruption.js'
import type { OutputStreams } from './process/terminal.js'

const PROGRAMS: Readonly<Record<string, () => Promise<BuildProgram>>> = {
  'kafka-recovery': async () => (await import('./programs/kafka-recovery.js')).kafkaRecovery,
  'kafka-unclean-recovery': async () => (await import('./programs/kafka-unclean-recovery.js')).kafkaUncleanRecovery,
}

/**
 * Runs either executable, and exits the process. An error never prints a stack trace. It becomes one line on stderr, or
 * with --json the document on stdout, and exit.ts gives its exit code.
 * @param argv the arguments, without the paths of Node.js and the script
 */
export async function main(
  program: 'kafka-recovery' | 'kafka-unclean-recovery',
  argv: readonly string[],
): Promise<void> {
  if (argv[0] === '--version' || argv[0] === '-V') {
    // The version is printed before the argument parser and the rest of the program are loaded.
    const { packageVersion } = await import('../lib/files/package-version.js')
    // A failed write, as to `| true` or a full disk, must not print a stack trace.
    process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
      if (code !== 'EPIPE') process.exitCode = EXIT.failed
    })
    process.stdout.write(`${packageVersion()}\n`)
    return
  }
  const [{ listenForSignals }, { keepMemoryLow, tuneForFewPasses }] = await Promise.all([
    import('./process/interruption.js'),
    import('./tasks/v8-settings.js'),
  ])
  keepMemoryLow(argv)
  tuneForFewPasses()
  const exit = await runCommandLine(program, argv, process, listenForSignals(), firstUncaught()).catch((error) => {
    // The code that reports errors could not be loaded. Without this handler, `firstUncaught` would swallow the error,
    // and Node.js would exit with 0.
    process.stderr.write(
      `${program}: its own files cannot be loaded, so install it again (${codeOf(error) ?? 'damaged'})\n`,
    )
    return EXIT.failed
  })
  // Exit at once, because a connection to a broker that never answers must not keep the command alive.
  process.exit(exit)
}

/** Resolves to the first exception or rejection that no code catches. Node.js would print it with all its values. */
function firstUncaught(): Promise<unknown> {
  return new Promise((resolve) => {
    const listeners = process.listenerCount('uncaughtException') + 1
    process.on('uncaughtException', (error) => {
      // An open console listens too. It restores the terminal, and then throws the error itself.
      if (process.listenerCount('uncaughtException') > listeners) return
      resolve(uncaughtError(error))
    })
  })
}

/** Runs a command line, reports any error that stops it, and returns the exit code once all output is flushed. */
export async function runCommandLine(
  program: string,
  argv: readonly string[],
  streams: OutputStreams,
  interruption: Interruption,
  uncaught: Promise<unknown> = new Promise(() => {}),
): Promise<number> {
  const terminal = new (await import('./process/terminal.js')).Terminal(streams)
  const output = (await import('./process/output.js')).processOutput(asksForJson(argv), terminal)
  onInternalError((await import('./process/internal-error.js')).internalErrorReporter(program))
  let exit: number
  try {
    const crashed = uncaught.then((error) => Promise.reject(error))
    exit = await Promise.race([run({ output, interruption, program }, argv), crashed]).finally(() => terminal.finish())
    exit = interruption.exit ?? exit
  } catch (error) {
    exit = interruption.exit ?? exitOfError(error)
    const message = messageOf(error)
    if (!output.json) output.note(`${program}: ${message}`)
    else if (!output.hasDocument) output.document({ error: { exit, message } })
    else output.note(`${program}: ${message}`)
  }
  await output.flushed()
  if (output.failure !== null) {
    output.note(`${program}: stdout cannot be written (${output.failure})`)
    exit ||= EXIT.failed
  }
  return exit
}

async function run(context: CommandContext, argv: readonly string[]): Promise<number> {
  const build = await PROGRAMS[context.program]?.()
  const { runProgram } = await import('./programs/program.js')
  if (build === undefined) throw new CliError(EXIT.usage, `${context.program} is no program of this package`)
  if (argv[0] !== '--complete') return runProgram(build, context, argv)
  // --complete is a hidden option, with which the shell's completion scripts ask for the possible next words.
  await (await import('./completion/offer.js')).offerWords(build, context, argv.slice(1))
  return EXIT.done
}

/** Looks for --json before the arguments are parsed, so that a usage error is reported as JSON too. */
function asksForJson(argv: readonly string[]): boolean {
  const end = argv.indexOf('--')
  return (end === -1 ? argv : argv.slice(0, end)).includes('--json')
}
