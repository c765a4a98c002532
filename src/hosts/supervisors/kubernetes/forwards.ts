import { spawn } from 'node:child_process'
import { Socket } from 'node:net'
import type { Endpoint } from '../../../kafka/config/endpoint.js'
import { failureOf, kubectlArgv, type Scope } from './kubectl.js'
import { scriptCall } from './script.js'

const LOOPBACK = '127.0.0.1'
const START_MS = 30_000
/** A pod that is down is tried several times in one reading, and each try would start a process. */
const RETRY_MS = 1_000
/** Some versions of kubectl keep listening after they have lost their pod, and only log this. */
const LOST_POD = /lost connection to pod|error creating \w+ stream|sandbox|network namespace .* is closed/

interface Forward {
  readonly pod: string
  readonly endpoint: Promise<Endpoint>
  stop(): void
}

/**
 * Keeps one `kubectl port-forward` for each port in use, and starts it again when it is next needed. Ports do not share
 * a process, since kubectl exits when one of them refuses a connection, as that of a starting broker does.
 */
export class Forwards {
  readonly #open = new Map<string, Forward>()

  constructor(private readonly scope: Scope) {}

  /** The address on this machine that leads to a pod's port now. @throws KubectlError */
  to(pod: string, port: number): Promise<Endpoint> {
    const key = `${pod}:${port}`
    const forward: Forward =
      this.#open.get(key) ??
      start(this.scope, pod, port, () => this.#open.get(key) === forward && this.#open.delete(key))
    this.#open.set(key, forward)
    return forward.endpoint
  }

  /** Stops the forwards to one pod, or to all. */
  stop(pod?: string): void {
    for (const forward of this.#open.values()) if (forward.pod === (pod ?? forward.pod)) forward.stop()
  }
}

function start(scope: Scope, pod: string, port: number, forget: () => void): Forward {
  const command = kubectlArgv(scope, 'port-forward', '--address', LOOPBACK, `pod/${pod}`, `:${port}`)
  const [program, ...args] = scriptCall('run_until_input_ends', ...command)
  const child = spawn(program, args, { detached: true })
  const { stdin, stdout, stderr } = child
  const stop = (): void => {
    forget()
    stdin.destroy()
  }
  const endpoint = new Promise<Endpoint>((resolve, reject) => {
    let [output, errors, isListening] = ['', '', false]
    const timer = setTimeout(stop, START_MS).unref()
    const fail = (): void => {
      reject(failureOf('port-forward', errors || 'it did not answer'))
      setTimeout(forget, RETRY_MS).unref()
    }
    stdout.on('data', (chunk: Buffer) => {
      if (isListening) return
      output += String(chunk)
      const local = /127\.0\.0\.1:(\d+) ->/.exec(output)?.[1]
      if (local === undefined) return
      isListening = true
      clearTimeout(timer)
      resolve({ host: LOOPBACK, port: Number(local) })
    })
    stderr.on('data', (chunk: Buffer) => {
      if (!isListening) errors += String(chunk)
      else if (LOST_POD.test(String(chunk))) stop()
    })
    stdin.on('error', () => {})
    // Another program may get the port next, so it is never used after the exit.
    child.on('exit', () => isListening && forget())
    child.on('error', fail).on('close', fail)
  })
  for (const handle of [child, ...[stdin, stdout, stderr].filter((one) => one instanceof Socket)]) handle.unref()
  return { pod, endpoint, stop }
}
