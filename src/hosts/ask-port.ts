import type { Endpoint } from '../kafka/config/endpoint.js'
import { quoted, type Shell } from './shell.js'

/**
 * Requests that a server answers from memory, as formats of printf: Kafka's ApiVersions, and ZooKeeper's srvr. Each has at
 * least five bytes, because a TLS port stays silent until it has a record's header.
 */
const REQUESTS = { kafka: String.raw`\0\0\0\12\0\22\0\0\0\0\0\1\377\377`, zookeeper: String.raw`srvr\n` }
const ANSWER_SECONDS = 4

/**
 * Sends a request to a server from a broker's host. `silent` means that the connection was accepted without a reply, as
 * it is for a frozen process. `unknown` means that it failed, or that the host lacks the tools. @throws HostError
 */
export async function askPort(
  shell: Pick<Shell, 'run'>,
  { host, port }: Endpoint,
  server: keyof typeof REQUESTS,
): Promise<'answered' | 'silent' | 'unknown'> {
  const script = `ask_listener ${quoted(host)} ${port} ${ANSWER_SECONDS} ${quoted(REQUESTS[server])}`
  const last = String((await shell.run(script, { uses: 'hosts/scripts/port.sh' })).output)
    .trim()
    .split('\n')
    .at(-1)
  return last === 'answered' ? last : last === 'connected' ? 'silent' : 'unknown'
}
