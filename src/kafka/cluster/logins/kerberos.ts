import { type ChildProcess, fork } from 'node:child_process'
import type { KerberosSettings } from '../../config/kerberos-settings.js'
import { printable } from '../../config/printable.js'
import { CredentialsError } from '../../protocol/transport/login.js'
import type { SaslExchange } from '../../protocol/transport/settings.js'
import type { HelperAnswer, HelperRequest } from './kerberos-helper.js'

/** Maximum characters of a failure's text. It fits the failures of a ticket cache and a keytab, with their paths. */
const FAILURE_LENGTH = 600

/**
 * Returns a function that begins a Kerberos login to a host.
 *
 * The system's library runs in a helper process. It blocks for half a minute if a KDC is silent, and Node cannot exit
 * while one of its threads is blocked. In this process, neither a timeout nor Ctrl-C could stop the program.
 */
export function kerberosLogins(settings: KerberosSettings): (host: string) => SaslExchange {
  let helper: Helper | null = null
  let logins = 0
  return (host) => {
    if (helper === null || !helper.isRunning) helper = new Helper(settings.configFile)
    const [own, login] = [helper, ++logins]
    return {
      async respond(challenge) {
        const answer = await own.ask({ kind: 'respond', login, settings, host, challenge })
        if ('failure' in answer)
          throw new CredentialsError(`no Kerberos login: ${printable(answer.failure, FAILURE_LENGTH)}`)
        return answer.step
      },
      close: () => own.send({ kind: 'close', login }),
    }
  }
}

class Helper {
  readonly #process: ChildProcess
  /** The callbacks that wait for an answer, by login number. */
  readonly #waiting = new Map<number, (answer: HelperAnswer) => void>()
  /** Why the process stopped, or null while it runs. */
  #failure: string | null = null

  constructor(configFile: string | null) {
    this.#process = fork(new URL('./kerberos-helper.js', import.meta.url), {
      env: { ...process.env, ...(configFile === null ? {} : { KRB5_CONFIG: configFile }) },
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      // Ctrl-C goes to the whole process group, and a run that is stopping cleanly may still have to log in.
      detached: true,
    })
    const kill = (): void => void this.#process.kill('SIGKILL')
    const stopped = (cause: string): void => {
      process.off('exit', kill)
      this.#failure = `the process that runs the Kerberos library stopped (${cause})`
      for (const [login, answer] of this.#waiting) answer({ login, failure: this.#failure })
    }
    process.once('exit', kill)
    this.#process
      .on('message', (answer: HelperAnswer) => this.#waiting.get(answer.login)?.(answer))
      .on('error', (error: NodeJS.ErrnoException) => stopped(error.code ?? error.name))
      .on('exit', (code, signal) => stopped(signal ?? `exit code ${code}`))
    this.#process.unref()
    this.#process.channel?.unref()
  }

  get isRunning(): boolean {
    return this.#failure === null
  }

  send(request: HelperRequest): void {
    if (this.#process.connected) this.#process.send(request)
  }

  async ask(request: HelperRequest): Promise<HelperAnswer> {
    const { login } = request
    if (this.#failure !== null) return { login, failure: this.#failure }
    const answer = await new Promise<HelperAnswer>((resolve) => {
      this.#waiting.set(login, resolve)
      this.send(request)
    })
    this.#waiting.delete(login)
    return answer
  }
}
