import { execa } from 'execa'
import type { z } from 'zod'
import { HostError } from '../../files.js'
import type { Argv } from '../../supervisor.js'

export const ANSWER_MS = 60_000

/** The target of every kubectl call. Each names the context, since the user may switch it in another terminal. */
export interface Scope {
  /** Null if kubectl has none, as in a pod, where it uses the service account. */
  readonly context: string | null
  readonly namespace: string
}

export class KubectlError extends HostError {
  /** The API server's code for the failure, such as `NotFound`, `Forbidden` or `Conflict`. Null if it gave none. */
  readonly reason: string | null

  constructor(message: string, reason: string | null) {
    super(message)
    this.reason = reason
  }
}

interface CallOptions {
  /** Sent to stdin, where other users of this machine cannot see it. */
  readonly input?: string
  /**
   * A second input without secrets, for /dev/fd/3. Both inputs are then pipes, since kubectl cannot open Node's sockets
   * by name.
   */
  readonly secondInput?: string
  readonly timeoutMs?: number
}

/** Runs its other arguments with the first one on descriptor 3, and with its own stdin. */
const TWO_PIPES = 'exec 4<&0; printf %s "$1" | { shift; exec 3<&0; cat <&4 | "$@"; }'

export function kubectlArgv({ context, namespace }: Scope, ...args: readonly string[]): Argv {
  return ['kubectl', ...(context === null ? [] : ['--context', context]), '-n', namespace, ...args]
}

/** Runs the operator's kubectl, and returns its stdout, which can hold passwords. @throws KubectlError */
export async function kubectl(scope: Scope, args: readonly string[], options: CallOptions = {}): Promise<Buffer> {
  const { input = '', timeoutMs = ANSWER_MS, secondInput } = options
  const command = kubectlArgv(scope, ...args)
  const [program, ...all]: Argv =
    secondInput === undefined ? command : ['sh', '-c', TWO_PIPES, 'sh', secondInput, ...command]
  const result = await execa(program, all, {
    input,
    encoding: 'buffer',
    stripFinalNewline: false,
    reject: false,
    detached: true,
    timeout: timeoutMs,
  })
  if (!result.failed) return Buffer.from(result.stdout)
  if (result.code === 'ENOENT')
    throw new KubectlError('--kubernetes needs the kubectl command, which is not in $PATH.', null)
  const errors = result.timedOut ? `timed out after ${timeoutMs / 1000} s` : String(Buffer.from(result.stderr ?? []))
  throw failureOf(args[0] ?? '', errors || (result.code ?? result.signal ?? `exit ${result.exitCode}`))
}

/** For these failures, kubectl prints a text of its own in place of the code. */
const REASONS_IN_TEXT = Object.entries({
  Forbidden: / is forbidden: /,
  Unauthorized: /Unauthorized|must be logged in|getting credentials/,
  NotFound: /doesn't have a resource type/,
})

/** kubectl exits with 1 for every error, and prints the server's code in parentheses. */
export function failureOf(verb: string, stderr: string): KubectlError {
  const lines = stderr.split('\n').filter((line) => !/^\s*$|^Warning:|^[EWI]\d{4} /.test(line))
  const line = lines.find((one) => /^error/i.test(one)) ?? lines[0] ?? 'no message'
  const [, code, text] = /^(?:Error from server(?: \((\w+)\))?: |error: )?(.*)/.exec(line) ?? []
  const reason = code ?? REASONS_IN_TEXT.find(([, pattern]) => pattern.test(line))?.[0] ?? null
  return new KubectlError(`kubectl ${verb} failed: ${text}`, reason)
}

/** Runs a command with `-o json`. Empty output, as with --ignore-not-found, is parsed as null. @throws HostError */
export async function kubectlJson<Value>(
  scope: Scope,
  args: readonly string[],
  schema: z.ZodType<Value>,
  options?: CallOptions,
): Promise<Value> {
  const output = String(await kubectl(scope, [...args, '-o', 'json'], options))
  try {
    return schema.parse(JSON.parse(output.trim() || 'null'))
  } catch {
    // The parser's message would quote the output.
    throw new HostError(`The output of kubectl ${args.slice(0, 2).join(' ')} is not understood.`)
  }
}
