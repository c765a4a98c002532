import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { askPort } from '../../hosts/ask-port.js'
import type { Disks } from '../../hosts/disks.js'
import { nullIfUnreadable } from '../../hosts/files.js'
import { socketsOn } from '../../hosts/process-activity.js'
import type { Endpoint } from '../../kafka/config/endpoint.js'
import { answeredWithin } from '../../lib/deadline.js'
import { zookeeperAddressOf } from '../read/zookeeper-cluster-id.js'

const ANSWER_MS = { server: 500, host: 5_000 }
/** A broker whose ZooKeeper server has restarted connects to another one within this time. */
const RECONNECT_MS = 3_000

/**
 * Whether ZooKeeper works. Returns null if it does not answer this machine, which may just be cut off, and the brokers'
 * hosts do not settle the question.
 *
 * No broker is asked. A broker answers from memory as if nothing had happened, and each request that does need
 * ZooKeeper occupies one of its few request threads until ZooKeeper returns.
 */
export async function isZookeeperUp(
  servers: readonly string[],
  disks: Disks | null,
  brokers: readonly number[],
): Promise<boolean | null> {
  const addresses = servers.map(zookeeperAddressOf)
  if ((await Promise.all(addresses.map((address) => isServing(address).catch(() => false)))).includes(true)) return true
  if (disks === null) return null
  const isAnyConnected = async (): Promise<boolean | null> => {
    const answers = await Promise.all(brokers.map((broker) => reachesZookeeper(disks, broker, addresses)))
    return answers.includes(true) || (answers.includes(null) ? null : false)
  }
  const first = await isAnyConnected()
  return first === false ? sleep(RECONNECT_MS).then(isAnyConnected) : first
}

/** ZooKeeper allows the command srvr by default, and names its mode only while it has a quorum. */
async function isServing(address: { host: string; port: number }): Promise<boolean> {
  const socket = connect({ ...address, signal: AbortSignal.timeout(ANSWER_MS.server) })
  socket.write('srvr')
  for await (const chunk of socket) if (/^Mode: (?!read-only)/m.test(String(chunk))) return true
  return false
}

/** Whether a broker is connected to ZooKeeper, and that server is not frozen. Null if its host does not show it. */
async function reachesZookeeper(disks: Disks, broker: number, servers: readonly Endpoint[]): Promise<boolean | null> {
  const connected = await answeredWithin(
    ANSWER_MS.host,
    isConnected(
      disks,
      broker,
      servers.map(({ port }) => port),
    ),
  )
  if (connected !== true) return connected
  let isAnySilent = false
  for (const server of servers) {
    const answer = await askPort(disks.shellOf(broker), server, 'zookeeper').catch(nullIfUnreadable)
    if (answer === 'answered') return true
    isAnySilent ||= answer === 'silent'
  }
  return !isAnySilent
}

/** Whether the broker's network has a connection to one of these ports. Null if its process is not visible. */
async function isConnected(disks: Disks, broker: number, ports: readonly number[]): Promise<boolean | null> {
  const sockets = await socketsOn(disks, broker)
  // The state 01 is ESTABLISHED. A running broker has at least the connection of this program.
  const remote = [...sockets.matchAll(/:([0-9A-F]{4}) 01 /g)].map(([, port = '']) => Number.parseInt(port, 16))
  return remote.length === 0 ? null : remote.some((port) => ports.includes(port))
}
