import type { TicketSource } from '../../config/kerberos-settings.js'
import { type GssBytes, type GssFunction, gssLibrary } from './gss-library.js'

const oid = (hex: string): object => ({ length: hex.length / 2, elements: Buffer.from(hex, 'hex') })
const KERBEROS = oid('2a864886f712010202')
const PRINCIPAL_NAME = oid('2a864886f71201020201')
const HOST_BASED_NAME = oid('2a864886f71201020104')

const INITIATE = 1
/** Mutual authentication, sequence numbers and integrity, as RFC 4752 asks. */
const FLAGS = 2 | 8 | 32
const CONTINUE_NEEDED = 1
const [MAJOR_STATUS, MINOR_STATUS] = [1, 2]
const ROUTINE_ERRORS: Readonly<Record<number, GssError['routine']>> = { 7: 'noCredentials', 11: 'credentialsExpired' }

/** Tickets from a keytab stay in this process, so that the operator's own ticket cache is not replaced. */
const PRIVATE_CACHE = 'MEMORY:kafka-recovery'

/** A failed call; the message is the library's. */
export class GssError extends Error {
  constructor(
    message: string,
    readonly routine: 'noCredentials' | 'credentialsExpired' | 'other',
    readonly minor: number,
  ) {
    super(message)
  }
}

/** Holds a pointer that the library fills and frees. */
type Handle = [unknown]

/** One security context with one broker. Calls block, and throw GssError. */
export class GssContext {
  readonly #library = gssLibrary()
  readonly #client: Handle = [null]
  readonly #target: Handle = [null]
  readonly #credentials: Handle = [null]
  readonly #context: Handle = [null]
  isEstablished = false

  /** Gets a ticket for `target`, and returns the first token. The source is read each time, so a new kinit counts. */
  begin(
    source: TicketSource,
    principal: string | null,
    target: { readonly principal: string } | { readonly hostBased: string },
  ): Buffer {
    if (principal !== null) this.#importName(principal, PRINCIPAL_NAME, this.#client)
    const elements = storeOf(source)
    const store = elements.length === 0 ? null : { count: elements.length, elements }
    const mechanisms = { count: 1, elements: KERBEROS }
    this.#call('acquire_cred_from', this.#client[0], 0, mechanisms, INITIATE, store, this.#credentials, null, null)
    if ('principal' in target) this.#importName(target.principal, PRINCIPAL_NAME, this.#target)
    else this.#importName(target.hostBased, HOST_BASED_NAME, this.#target)
    return this.step(Buffer.alloc(0))
  }

  step(token: Buffer): Buffer {
    const output: GssBytes = {}
    const start = [this.#credentials[0], this.#context, this.#target[0], KERBEROS, FLAGS, 0, null]
    const major = this.#call('init_sec_context', ...start, bytes(token), null, output, null, null)
    this.isEstablished = (major & CONTINUE_NEEDED) === 0
    return this.#library.take(output)
  }

  wrap(message: Buffer): Buffer {
    const output: GssBytes = {}
    this.#call('wrap', this.#context[0], 0, 0, bytes(message), null, output)
    return this.#library.take(output)
  }

  unwrap(token: Buffer): Buffer {
    const output: GssBytes = {}
    this.#call('unwrap', this.#context[0], bytes(token), output, null, null)
    return this.#library.take(output)
  }

  release(): void {
    if (this.#context[0] !== null) this.#library.call('delete_sec_context', this.#context, null)
    if (this.#credentials[0] !== null) this.#library.call('release_cred', this.#credentials)
    for (const name of [this.#client, this.#target]) if (name[0] !== null) this.#library.call('release_name', name)
  }

  #importName(text: string, type: object, name: Handle): void {
    this.#call('import_name', bytes(Buffer.from(text, 'utf8')), type, name)
  }

  /** Returns the major status, whose upper half holds the errors. */
  #call(name: GssFunction, ...args: readonly unknown[]): number {
    const { major, minor } = this.#library.call(name, ...args)
    if (major >>> 16 === 0) return major
    const text: GssBytes = {}
    const status = minor === 0 ? [major, MAJOR_STATUS] : [minor >>> 0, MINOR_STATUS]
    this.#library.call('display_status', ...status, null, [0], text)
    throw new GssError(this.#library.take(text).toString(), ROUTINE_ERRORS[(major >>> 16) & 0xff] ?? 'other', minor)
  }
}

function storeOf(source: TicketSource): { readonly key: string; readonly value: string }[] {
  if (source.kind === 'cache') return source.name === null ? [] : [{ key: 'ccache', value: source.name }]
  return [
    { key: 'client_keytab', value: `FILE:${source.path}` },
    { key: 'ccache', value: PRIVATE_CACHE },
  ]
}

function bytes(buffer: Buffer): GssBytes {
  return { length: buffer.length, value: buffer.length === 0 ? null : buffer }
}
