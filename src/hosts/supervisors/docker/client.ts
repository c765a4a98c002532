import { execa } from 'execa'
import { parseTar } from 'nanotar'
import { z } from 'zod'
import { LAUNCH_MS } from '../../../kafka/cluster/supervision.js'
import { parseJson } from '../../../lib/json.js'
import { HostError } from '../../files.js'
import { type Container, containerSchema } from './container.js'

/** A daemon whose machine is busy with crash loops can take a minute to start a container. */
export const ANSWER_MS = 120_000
/** The docker command exits with 1 for every error, so only its message shows that something does not exist. */
const NOT_FOUND = /no such (container|object|file)|could not find the file/i

interface CallOptions {
  /** Sent to stdin, where other users of this machine cannot see it. */
  readonly input?: Buffer
  /** A container or file that does not exist is no failure. */
  readonly mayBeMissing?: true
}

/** Runs the operator's docker command, and returns its stdout, which can hold passwords. @throws HostError */
export async function docker(args: readonly string[], { input, mayBeMissing }: CallOptions = {}): Promise<Buffer> {
  const result = await execa('docker', args, {
    input: input ?? '',
    encoding: 'buffer',
    stripFinalNewline: false,
    reject: false,
    detached: true,
    timeout: ANSWER_MS,
  })
  if (result.code === 'ENOENT') throw new HostError('--docker needs the docker command, which is not in $PATH.')
  const errors = String(Buffer.from(result.stderr ?? []))
    .split('\n')
    .filter((line) => !/^\s*$|^WARNING|--help/.test(line))
  const isMissing = result.exitCode !== undefined && errors.length > 0 && errors.every((line) => NOT_FOUND.test(line))
  if (!result.failed || (mayBeMissing && isMissing)) return Buffer.from(result.stdout)
  const reason = result.timedOut ? `timed out after ${ANSWER_MS / 1000} s` : errors.at(-1)
  throw new HostError(
    `docker ${args[0]} failed: ${reason ?? result.code ?? result.signal ?? `exit ${result.exitCode}`}`,
  )
}

function parsed<Value>(schema: z.ZodType<Value>, json: string, command: string): Value {
  const { success, data } = schema.safeParse(parseJson(json))
  if (success) return data
  // The schema's message would quote the output.
  throw new HostError(`The output of docker ${command} is not understood.`)
}

async function linesOf(args: readonly string[]): Promise<string[]> {
  return String(await docker(args))
    .split('\n')
    .filter(Boolean)
}

/** Those of the containers that exist. */
export async function inspectContainers(names: readonly string[]): Promise<Container[]> {
  if (names.length === 0) return []
  const output = await docker(['inspect', '--type', 'container', ...names], { mayBeMissing: true })
  return parsed(z.array(containerSchema), String(output), 'inspect')
}

export async function allContainers(): Promise<Container[]> {
  return inspectContainers(await linesOf(['ps', '--all', '--quiet']))
}

/** A file of a container, running or not, as ISO-8859-1. Null if it does not exist. */
export async function fileIn({ id }: Container, path: string): Promise<string | null> {
  const copy = (...flags: string[]) => docker(['cp', `${id}:${path}`, '-', ...flags], { mayBeMissing: true })
  const archive = await copy()
  // Podman follows a link by itself, and refuses the flag.
  return archive.length === 0 ? null : (firstFileOf(archive) ?? firstFileOf(await copy('--follow-link')))
}

function firstFileOf(archive: Buffer): string | null {
  // The library reads the whole memory behind a view, so it gets a copy.
  const file = parseTar(new Uint8Array(archive)).find(({ type }) => type === 'file')
  return file === undefined ? null : Buffer.from(file.data ?? []).toString('latin1')
}

/** The daemon that the operator's context names. */
export interface Daemon {
  /** The machine on which it publishes ports. */
  readonly host: string
  /** How far its clock is ahead of ours. */
  readonly clockOffsetMs: number
}

/**
 * Finds the daemon, and keeps its context for the whole run. Containers are followed by name, so "docker context use"
 * in another shell would otherwise send the next stop to a namesake on another daemon.
 */
export async function findDaemon(): Promise<Daemon> {
  const [line = ''] = await linesOf(['context', 'inspect', '--format', '{{.Endpoints.docker.Host}}|{{.Name}}'])
  const [address = '', context] = line.split('|')
  if (context && !process.env.DOCKER_HOST) process.env.DOCKER_CONTEXT ||= context
  const host = /^(tcp|ssh):/.test(address) && URL.canParse(address) ? new URL(address).hostname : ''
  if (host === '') return { host: 'localhost', clockOffsetMs: 0 }
  const [time = ''] = await linesOf(['info', '--format', '{{.SystemTime}}'])
  return { host: host.replace(/[[\]]/g, ''), clockOffsetMs: Date.parse(time) - Date.now() || 0 }
}

const eventSchema = z.object({
  Action: z.string(),
  /** In seconds since the epoch. */
  time: z.number(),
  Actor: z.object({ Attributes: z.object({ exitCode: z.string().optional() }) }),
})

/** The kernel's kill for lack of memory is reported shortly before the exit. */
const OOM_LEAD_MS = 5_000

/** How the previous process of a running container ended. Docker clears that at a start, but keeps its last events. */
export async function previousExitOf({ id, startedAt, finishedAt }: Container): Promise<Container['exit']> {
  if (startedAt === null || finishedAt === null) return null
  const since = new Date(finishedAt.getTime() - LAUNCH_MS)
  const span = ['--since', since.toISOString(), '--until', startedAt.toISOString()]
  const lines = await linesOf(['events', ...span, '--filter', `container=${id}`, '--format', '{{json .}}'])
  const events = lines.map((line) => parsed(eventSchema, line, 'events'))
  const died = events.findLastIndex(({ Action }) => Action === 'die')
  const status = events[died]?.Actor.Attributes.exitCode
  if (status === undefined) return null
  const started = events.slice(0, died).findLast(({ Action }) => Action === 'start')
  const leadFrom = Math.floor((finishedAt.getTime() - OOM_LEAD_MS) / 1_000)
  return {
    status: Number(status),
    isOutOfMemory: events.some(({ Action, time }) => Action === 'oom' && time >= leadFrom),
    startedAt: started === undefined ? null : new Date(started.time * 1_000),
  }
}
