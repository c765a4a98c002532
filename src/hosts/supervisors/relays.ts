import { spawn } from 'node:child_process'
import { Socket } from 'node:net'
import type { Endpoint } from '../../kafka/config/endpoint.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import type { Route } from '../../kafka/protocol/transport/tunnel.js'
import { untilStopped } from '../../lib/deadline.js'
import { scriptSource } from '../script-source.js'
import type { Argv } from '../supervisor.js'

const READY = 'ready\n'
const START_MS = 30_000
/** A container that is down is tried several times in one reading, and each try would start a process. */
const RETRY_MS = 1_000
/** The exit codes of a command that cannot be run, or is not found. */
const NOT_RUNNABLE = [126, 127]

/** A port inside a container. */
export interface RelayTarget {
  /** The container or the pod. */
  readonly name: string
  /** Runs a command in it, and passes the input on. */
  readonly exec: Argv
  readonly inside: Endpoint
  /** The error for a relay that did not start. @param lacksTools the container runs, but the relay cannot run in it */
  failureOf(output: string, lacksTools: boolean): Error
}

interface Relay {
  readonly name: string
  /** Resolves when the relay runs in the container. It connects to the port only once it is sent a line. */
  readonly ready: Promise<Socket>
  isSpent(): boolean
  stop(): void
}

/**
 * Reaches ports inside containers, with one `docker exec` or `kubectl exec` for each connection. Nothing listens on this
 * machine: a forwarded port would open Kafka's internal listeners, which often need no login, to every local user.
 *
 * Such a command can take seconds to start, and a connection's timeout would take that for a broker that is down. So each
 * port has a spare relay that is already running. A relay ends with its input, and so also after a kill of this program.
 */
export class Relays {
  readonly #spares = new Map<string, Relay>()

  to(target: RelayTarget): Route {
    const key = [...target.exec, formatAddress(target.inside)].join(' ')
    const spare = (): Relay => {
      const known = this.#spares.get(key)
      const relay = known === undefined || known.isSpent() ? start(target) : known
      this.#spares.set(key, relay)
      return relay
    }
    return {
      prepare: async () => void (await spare().ready),
      connect: async (signal) => {
        const relay = spare()
        this.#spares.delete(key)
        const socket = await untilStopped(relay.ready, signal).catch((error: unknown) => {
          // The next attempt goes on waiting for a slow relay, or shares its failure.
          if (this.#spares.has(key)) relay.stop()
          else this.#spares.set(key, relay)
          throw error
        })
        spare()
        socket.ref().write('\n')
        return socket
      },
    }
  }

  /** Stops the spare relays of one container or pod, or of all. */
  stop(name?: string): void {
    for (const [key, relay] of this.#spares) {
      if (relay.name !== (name ?? relay.name)) continue
      this.#spares.delete(key)
      relay.stop()
    }
  }
}

function scriptCall(name: string, ...args: readonly string[]): Argv {
  return ['sh', '-c', scriptSource('hosts/scripts/relay.sh'), 'kafka-recovery', name, ...args]
}

function start({ name, exec, inside, failureOf }: RelayTarget): Relay {
  const relay = scriptCall('relay_to_port', inside.host, String(inside.port))
  const [program, ...args] = scriptCall('run_on_socket', ...exec, ...relay)
  // Beyond the first three descriptors, Node.js gives one socket for both directions, as TLS needs it.
  const child = spawn(program, args, { detached: true, stdio: ['ignore', 'ignore', 'pipe', 'pipe'] })
  const [, , stderr, socket] = child.stdio
  if (!(stderr instanceof Socket && socket instanceof Socket)) throw new TypeError('a pipe to a child is a socket')
  let [output, errors, failedAtMs] = ['', '', Number.POSITIVE_INFINITY]
  const isReady = (): boolean => output.endsWith(READY)
  const stop = (): void => {
    socket.destroy()
    // A command that is still connecting does not read its input.
    if (!isReady()) child.kill()
  }
  const ready = new Promise<Socket>((resolve, reject) => {
    const timer = setTimeout(stop, START_MS).unref()
    const read = (chunk: Buffer): void => {
      output += String(chunk)
      if (!isReady()) return
      clearTimeout(timer)
      socket.off('data', read)
      resolve(socket)
    }
    const fail = (): void => {
      clearTimeout(timer)
      failedAtMs = performance.now()
      // Docker prints the errors of its runtime to stdout.
      reject(failureOf(errors || output || 'it did not answer', NOT_RUNNABLE.includes(child.exitCode ?? 0)))
    }
    socket.on('data', read).on('error', () => {})
    stderr.on('data', (chunk: Buffer) => {
      if (!isReady()) errors += String(chunk)
    })
    child.on('error', fail).on('close', fail)
  })
  // No one waits for a spare relay.
  ready.catch(() => {})
  for (const handle of [child, socket, stderr]) handle.unref()
  const isSpent = (): boolean => (isReady() ? !socket.writable : performance.now() - failedAtMs > RETRY_MS)
  return { name, ready, isSpent, stop }
}
