import { accessSync, constants } from 'node:fs'
import type { ClientProperties } from './client-properties.js'
import { fileFailure } from './config-error.js'
import type { ProviderEnvironment } from './config-providers.js'
import { javaPath, kafkaOptsFile } from './kafka-opts.js'
import { isOptionTrue, JAAS, type JaasOptions, noteOptionProblem, optionText } from './login-module.js'
import { printable } from './printable.js'

/** Where tickets come from. A cache without a name is the system's default, which kinit writes. */
export type TicketSource =
  { readonly kind: 'cache'; readonly name: string | null } | { readonly kind: 'keytab'; readonly path: string }

/** GSSAPI settings, from the options of Java's Krb5LoginModule. They contain no secret. */
export interface KerberosSettings {
  readonly mechanism: 'GSSAPI'
  /** The first part of the brokers' principals. */
  readonly serviceName: string
  /** If null, the principal of the ticket cache or the first one of the keytab is used. */
  readonly principal: string | null
  /** The sources of tickets, in the order in which they are tried. */
  readonly sources: readonly TicketSource[]
  /** The krb5.conf that KAFKA_OPTS names. If null, the Kerberos library finds its own. */
  readonly configFile: string | null
}

const SERVICE_NAME = 'sasl.kerberos.service.name'

/** Returns null after adding a problem to `properties`. Without a login module's `options`, uses the ticket cache. */
export function readKerberosSettings(
  properties: ClientProperties,
  options: JaasOptions | null,
  environment: ProviderEnvironment,
): KerberosSettings | null {
  const before = properties.problems.length
  const serviceName = readServiceName(properties, options ?? new Map())
  const sources: readonly TicketSource[] =
    options === null ? [{ kind: 'cache', name: null }] : readSources(properties, options, environment)
  const configFile = kafkaOptsFile('java.security.krb5.conf', environment)
  const unreadable = configFile === null ? null : whyUnreadable(configFile)
  if (unreadable !== null) properties.problem('KAFKA_OPTS', `java.security.krb5.conf: ${unreadable}`)
  if (serviceName === null || properties.problems.length > before) return null
  const principal = options === null ? null : optionText(options, 'principal')
  return { mechanism: 'GSSAPI', serviceName, principal, sources, configFile }
}

function readServiceName(properties: ClientProperties, options: JaasOptions): string | null {
  const [setting, option] = [properties.text(SERVICE_NAME), optionText(options, 'serviceName')]
  if (setting === null && option === null) {
    const origin = properties.text('sasl.mechanism') === null ? ', the default of sasl.mechanism' : ''
    properties.problem(SERVICE_NAME, `is needed for GSSAPI${origin}; usually it is kafka`)
  } else if (setting !== null && option !== null && setting !== option) {
    properties.problem(SERVICE_NAME, `differs from option serviceName of ${JAAS}: remove one of them`)
  }
  return setting ?? option
}

function readSources(
  properties: ClientProperties,
  options: JaasOptions,
  environment: ProviderEnvironment,
): TicketSource[] {
  const { env, workingDirectory } = environment
  const sources: TicketSource[] = []
  if (isOptionTrue(options, 'useTicketCache')) sources.push({ kind: 'cache', name: optionText(options, 'ticketCache') })
  if (isOptionTrue(options, 'useKeyTab')) {
    const path = javaPath(optionText(options, 'keyTab') ?? (env.KRB5_KTNAME || '/etc/krb5.keytab'), workingDirectory)
    // If a ticket cache is tried first, the keytab may never be needed.
    const unreadable = sources.length === 0 ? whyUnreadable(path) : null
    if (unreadable !== null) noteOptionProblem(properties, `option keyTab: ${unreadable}`, environment)
    sources.push({ kind: 'keytab', path })
  }
  if (sources.length === 0) noteOptionProblem(properties, 'needs useKeyTab=true or useTicketCache=true', environment)
  return sources
}

function whyUnreadable(path: string): string | null {
  try {
    accessSync(path, constants.R_OK)
    return null
  } catch (error) {
    return `${printable(path)} ${fileFailure(error)}`
  }
}
