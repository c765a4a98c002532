import { ConfigError } from './config-error.js'
import { type Endpoint, parseEndpoint } from './endpoint.js'
import { printable } from './printable.js'
import { isSecurityProtocol } from './security-protocols.js'

/** A parsed list of servers, with the problems of the entries that could not be parsed. */
export interface ServerList {
  readonly endpoints: readonly Endpoint[]
  /**
   * The protocol prefixes (`SASL_SSL://host:9092`), in upper case. Kafka ignores them, so they only cause a warning.
   */
  readonly protocols: readonly string[]
  /** One message for each invalid entry. */
  readonly problems: readonly string[]
}

/** The prefix that Kafka's Utils.getHost (4.4) accepts before a host, and ignores. */
const SCHEME = /^([0-9a-zA-Z\-%._]*):\/\//

/**
 * Parses `host:port,host:port` without duplicates. Accepts spaces around commas, `[::1]:9092` and `SSL://host:port`.
 */
export function readServerList(text: string): ServerList {
  const endpoints = new Map<string, Endpoint>()
  const protocols = new Set<string>()
  const problems = new Set<string>()
  for (const part of text.split(',')) {
    const entry = part.trim()
    if (entry === '') {
      problems.add(text.trim() === '' ? 'no server is named' : 'an entry of the list is empty')
      continue
    }
    const protocol = SCHEME.exec(entry)?.[1]?.toUpperCase()
    if (protocol !== undefined && isSecurityProtocol(protocol)) protocols.add(protocol)
    const endpoint = parseEndpoint(entry.replace(SCHEME, ''))
    if (typeof endpoint === 'string') problems.add(endpoint)
    else {
      const key = `${endpoint.host.toLowerCase()} ${endpoint.port}`
      if (!endpoints.has(key)) endpoints.set(key, endpoint)
    }
  }
  return { endpoints: [...endpoints.values()], protocols: [...protocols], problems: [...problems] }
}

/**
 * Like `readServerList`, but throws if an entry is invalid.
 *
 * @param from the source of the text, for messages, such as `--bootstrap-server`
 * @throws ConfigError with one line for each invalid entry
 */
export function parseBootstrapServers(text: string, from: string): readonly Endpoint[] {
  const { endpoints, problems } = readServerList(text)
  if (problems.length > 0) throw new ConfigError(problems.map((problem) => `${from}: ${problem}`))
  return endpoints
}

/** Returns a warning if a host's protocol prefix differs from the protocol in use, since Kafka ignores the prefix. */
export function protocolWarning(text: string, used: string): string | null {
  const others = readServerList(text).protocols.filter((protocol) => protocol !== used)
  if (others.length === 0) return null
  const shown = others.map((protocol) => `${protocol}://`).join(', ')
  return `${shown} before a host has no effect: security.protocol decides, and it is ${used}`
}

const MAX_BROKER_ID = 2 ** 31 - 1

/**
 * Parses the `--broker-endpoint ID=host:port` options into an address for each broker.
 *
 * @throws ConfigError with one line for each invalid option, and for each broker that is named twice
 */
export function parseBrokerEndpoints(options: readonly string[], from = '--broker-endpoint'): Map<number, Endpoint> {
  const endpoints = new Map<number, Endpoint>()
  const problems: string[] = []
  for (const option of options) {
    const match = /^\s*([0-9]{1,10})=(.*?)\s*$/s.exec(option)
    const broker = Number(match?.[1])
    if (match === null || broker > MAX_BROKER_ID) {
      problems.push(`${from}: ${printable(option)}: BROKER-ID=host:port is expected, as in 3=127.0.0.1:19093`)
      continue
    }
    const endpoint = parseEndpoint(match[2] ?? '')
    if (typeof endpoint === 'string') problems.push(`${from}: broker ${broker}: ${endpoint}`)
    else if (endpoints.has(broker)) problems.push(`${from}: broker ${broker} is named twice`)
    else endpoints.set(broker, endpoint)
  }
  if (problems.length > 0) throw new ConfigError(problems)
  return endpoints
}
