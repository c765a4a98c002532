import { ConfigError } from './config-error.js'
import { type Endpoint, parseEndpoint } from './endpoint.js'
import { printable } from './printable.js'
import { isSecurityProtocol } from './security-protocols.js'

/** A list of servers, read as far as it can be. */
export interface ServerList {
  readonly endpoints: readonly Endpoint[]
  /** Security protocols that stand before a host (`SASL_SSL://host:9092`), in capitals; they decide nothing. */
  readonly protocols: readonly string[]
  /** One text for each entry that cannot be read. */
  readonly problems: readonly string[]
}

/** What Kafka's Utils.getHost (4.4) takes before a host, and never looks at. */
const SCHEME = /^([0-9a-zA-Z\-%._]*):\/\//

/** Reads `host:port,host:port`, blanks around the commas allowed, `[::1]:9092` and `SSL://host:port` too. Duplicates are dropped. */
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
 * As readServerList, where the list has to be right.
 *
 * @param from what the text comes from, for messages: `--bootstrap-server`
 * @throws ConfigError, one line for each entry that cannot be read
 */
export function parseBootstrapServers(text: string, from: string): readonly Endpoint[] {
  const { endpoints, problems } = readServerList(text)
  if (problems.length > 0) throw new ConfigError(problems.map((problem) => `${from}: ${problem}`))
  return endpoints
}

/** A warning where a protocol before a host is not the one that is used, as Kafka ignores it. Null: none is needed. */
export function protocolWarning(text: string, used: string): string | null {
  const others = readServerList(text).protocols.filter((protocol) => protocol !== used)
  if (others.length === 0) return null
  const shown = others.map((protocol) => `${protocol}://`).join(', ')
  return `${shown} before a host has no effect: security.protocol decides, and it is ${used}`
}

const MAX_BROKER_ID = 2 ** 31 - 1

/**
 * Reads `--broker-endpoint ID=host:port`, all of them: where to reach which broker.
 *
 * @throws ConfigError, one line for each that cannot be read, and for a broker that is named twice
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
