// The program that kerberos.ts starts: the client's side of SASL GSSAPI (RFC 4752). It exits when its parent does.
import { lookupService } from 'node:dns/promises'
import { statSync } from 'node:fs'
import { isIP } from 'node:net'
import { errorText } from '../../../lib/text/error-text.js'
import type { KerberosSettings, TicketSource } from '../../config/kerberos-settings.js'
import type { SaslStep } from '../../protocol/transport/settings.js'
import { GssContext, GssError } from './gss-context.js'
import { gssLibrary } from './gss-library.js'
import { isUnknownService, isWrongKey, kerberosFailure } from './kerberos-failure.js'

interface Challenge {
  readonly kind: 'respond'
  readonly login: number
  readonly settings: KerberosSettings
  readonly host: string
  /** Empty at the start. */
  readonly challenge: Buffer
}

export type HelperRequest = Challenge | { readonly kind: 'close'; readonly login: number }
export type HelperAnswer = { readonly login: number } & ({ readonly step: SaslStep } | { readonly failure: string })

/**
 * The client's last message, which asks for no security layer, buffer size or authorization identity. Kafka protects
 * the connection only with TLS.
 */
const NO_SECURITY_LAYER = Buffer.of(1, 0, 0, 0)

const logins = new Map<
  number,
  { readonly context: GssContext; readonly service: string; readonly source: TicketSource }
>()

/** The KDC's refusals of a key, by keyVersion(). Each further attempt would count towards locking the account. */
const rejectedKeys = new Map<string, GssError>()

process.on('message', async (request: HelperRequest) => {
  const { login } = request
  if (request.kind === 'close') {
    logins.get(login)?.context.release()
    logins.delete(login)
    return
  }
  const answer: HelperAnswer = await respond(request).then(
    (step) => ({ login, step }),
    (error: unknown) => ({ login, failure: errorText(error) }),
  )
  process.send?.(answer)
})

async function respond(request: Challenge): Promise<SaslStep> {
  const open = logins.get(request.login)
  if (open === undefined) return begin(request)
  const { context, service, source } = open
  try {
    if (!context.isEstablished) return { response: context.step(request.challenge), isLast: false, service }
    // Unwrapping proves that the broker's offer of security layers is genuine.
    context.unwrap(request.challenge)
    return { response: context.wrap(NO_SECURITY_LAYER), isLast: true, service }
  } catch (error) {
    throw error instanceof GssError ? new Error(kerberosFailure(error, source, service, request.settings)) : error
  }
}

/** Gets a ticket for the broker from the first source that has one. */
async function begin({ login, settings, host }: Challenge): Promise<SaslStep> {
  // A missing library is reported before any lookup can delay that.
  gssLibrary()
  const name = (await hostName(host)).toLowerCase()
  const service = `${settings.serviceName}/${name}`
  // Try the name unchanged first, as Java does. Then apply krb5.conf, which may map it to another name or realm.
  const targets = [{ principal: service }, { hostBased: `${settings.serviceName}@${name}` }]
  const failures = new Set<string>()
  for (const source of settings.sources) {
    const version = keyVersion(source)
    for (const target of targets) {
      const context = new GssContext()
      try {
        const rejected = rejectedKeys.get(version)
        if (rejected !== undefined) throw rejected
        const response = context.begin(source, settings.principal, target)
        logins.set(login, { context, service, source })
        return { response, isLast: false, service }
      } catch (error) {
        context.release()
        if (!(error instanceof GssError)) throw error
        if (source.kind === 'keytab' && isWrongKey(error)) rejectedKeys.set(version, error)
        if (isUnknownService(error) && target !== targets.at(-1)) continue
        failures.add(kerberosFailure(error, source, service, settings))
        break
      }
    }
  }
  throw new Error([...failures].join('. Also, '))
}

/** Changes when the keytab is written again. Empty for a cache, and for a keytab that cannot be read. */
function keyVersion(source: TicketSource): string {
  try {
    return source.kind === 'keytab' ? `${source.path} ${statSync(source.path).ctimeMs}` : ''
  } catch {
    return ''
  }
}

/** Java looks up the name of a broker that is given by its address. */
async function hostName(host: string): Promise<string> {
  if (isIP(host) === 0) return host
  return lookupService(host, 0).then(
    ({ hostname }) => hostname,
    () => host,
  )
}
