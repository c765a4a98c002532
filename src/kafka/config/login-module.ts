import { LIMITS } from '../../lib/limits.js'
import { readLimitedSync } from '../../lib/read-limited.js'
import { decodeText } from '../../lib/text/decode.js'
import type { ClientProperties } from './client-properties.js'
import { fileFailure } from './config-error.js'
import type { ProviderEnvironment } from './config-providers.js'
import { isJaasOption, type JaasEntry, type JaasResult, parseJaasConfig, parseJaasFile } from './jaas.js'
import { kafkaOptsFile } from './kafka-opts.js'
import { printable } from './printable.js'

export const JAAS = 'sasl.jaas.config'
const JAAS_FILE = 'java.security.auth.login.config'
export type JaasOptions = JaasEntry['options']

/**
 * Returns the options of the login module, which must be one of `modules`. As in Kafka, they come from
 * sasl.jaas.config, or else from the JAAS file that KAFKA_OPTS names. Returns `absent` if neither exists, and null
 * after adding a problem to `properties`.
 */
export function readLoginModule(
  properties: ClientProperties,
  modules: readonly string[],
  environment: ProviderEnvironment,
): JaasOptions | 'absent' | null {
  const text = properties.text(JAAS)
  const result = text === null ? readJaasFile(environment) : parseJaasConfig(text)
  const continuationProblem = result?.ok === true ? null : missingContinuation(properties)
  if (continuationProblem !== null) {
    properties.problem(JAAS, continuationProblem)
    return null
  }
  if (result === null) return 'absent'
  if (!result.ok) {
    properties.problem(JAAS, result.cause)
    return null
  }
  const { loginModule, options } = result.entry
  if (modules.includes(loginModule)) return options
  // If a quote is missing, the "class" may be part of a password. Quote it only if it looks like a class name.
  const name = /^[A-Za-z]\w*(?:\.[A-Za-z]\w*)+$/.test(loginModule) ? printable(loginModule) : 'that'
  const origin = text === null ? ' (from the JAAS file in KAFKA_OPTS)' : ''
  const why =
    properties.text('sasl.mechanism') === null
      ? 'does not fit GSSAPI, the default: set sasl.mechanism'
      : `is not supported here; supported: ${modules.join(', ')}`
  properties.problem(JAAS, `login module ${name}${origin} ${why}`)
  return null
}

/** Records a problem with the module's options. It names the JAAS file of KAFKA_OPTS if they come from there. */
export function noteOptionProblem(properties: ClientProperties, text: string, environment: ProviderEnvironment): void {
  const path = properties.text(JAAS) === null ? kafkaOptsFile(JAAS_FILE, environment) : null
  properties.problem(JAAS, path === null ? text : `${fileOrigin(path)} cannot be used: ${text}`)
}

function fileOrigin(path: string): string {
  return `is not set, and ${printable(path)} (the JAAS file in KAFKA_OPTS)`
}

function readJaasFile(environment: ProviderEnvironment): JaasResult | null {
  const path = kafkaOptsFile(JAAS_FILE, environment)
  if (path === null) return null
  const origin = fileOrigin(path)
  let text: string
  try {
    text = decodeText(readLimitedSync(path, LIMITS.propertiesBytes))
  } catch (error) {
    return { ok: false, cause: `${origin} ${fileFailure(error)}` }
  }
  const result = parseJaasFile(text)
  return result.ok ? result : { ok: false, cause: `${origin} cannot be used: ${result.cause}` }
}

/**
 * Detects a multi-line JAAS value that lacks a trailing backslash, so that its next line became a property of its own.
 * Returns the problem, or null.
 */
function missingContinuation(properties: ClientProperties): string | null {
  const following = properties.following(JAAS)
  if (following === null) return null
  const { lastLine, next } = following
  if (!isJaasOption(next.key) && !/\.\w*LoginModule$/.test(next.key)) return null
  const gap = next.line > lastLine + 1 ? `, and remove what stands before line ${next.line}` : ''
  return `the value is not continued: end line ${lastLine} with \\ and nothing behind it${gap}`
}

/** Returns the value of an option that is not secret, or null if it is absent or empty. */
export function optionText(options: JaasOptions, name: string): string | null {
  return options.get(name)?.reveal() || null
}

export function isOptionTrue(options: JaasOptions, name: string): boolean {
  return optionText(options, name)?.toLowerCase() === 'true'
}

/** A section such as `KafkaClient {`, with a login module and its flag after it. A properties file has no such line. */
const SECTION = /^[ \t]*[\w.-]+\s*\{/m
const LOGIN_MODULE = /\w\s+(?:required|requisite|sufficient|optional)\b/i

/** Whether the bytes are a JAAS file (java.security.auth.login.config), which parses as properties but sets nothing. */
export function isJaasFile(bytes: Uint8Array): boolean {
  const text = decodeText(bytes)
  return SECTION.test(text) && LOGIN_MODULE.test(text) && !/^[ \t]*sasl\.jaas\.config\b/m.test(text)
}

export function jaasFileWarning(file: string): string {
  return `${printable(file)} is a JAAS file, not client properties, so its login is not used. Write a properties file with security.protocol, sasl.mechanism and sasl.jaas.config=<the login module and its options>;`
}
