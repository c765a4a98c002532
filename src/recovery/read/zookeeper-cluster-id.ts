import { connect } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { isLoopback } from '../../hosts/listeners.js'
import type { Endpoint } from '../../kafka/config/endpoint.js'
import { ByteReader, ByteWriter } from '../../kafka/protocol/schema/bytes.js'

const DEFAULT_PORT = 2181
const ANSWER_MS = 3_000
const OPERATION = { getData: 4, closeSession: -11 }

/** The address of one entry of zookeeper.connect, without its path. */
export function zookeeperAddressOf(server: string): Endpoint {
  const [, host = '', port = DEFAULT_PORT] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(server) ?? []
  return { host, port: Number(port) }
}

/**
 * Reads the cluster id from the ZooKeeper that a broker on `brokerHost` uses. Anyone may read it, even with
 * zookeeper.set.acl. Returns null if no server answers this machine, or if no cluster has used that path.
 */
export async function clusterIdInZookeeper(setting: string, brokerHost: string | null): Promise<string | null> {
  const [, servers = '', root = ''] = /^([^/]*)(.*?)\/?$/.exec(setting.trim()) ?? []
  const addresses = servers.split(',').map((server) => {
    const { host, port } = zookeeperAddressOf(server.trim())
    // Loopback means the broker's own host. A ZooKeeper on this machine may belong to another cluster.
    return { host: isLoopback(host) ? (brokerHost ?? host) : host, port }
  })
  const nodes = await Promise.all(addresses.map((address) => readNode(address, `${root}/cluster/id`).catch(() => '')))
  return /"id" *: *"([\w-]+)"/.exec(nodes.join())?.[1] ?? null
}

/** Opens a session, reads one node and closes the session, after which ZooKeeper closes the connection. */
async function readNode(address: Endpoint, path: string): Promise<string> {
  const socket = connect({ ...address, signal: AbortSignal.timeout(ANSWER_MS) })
  const send = (...fields: readonly (number | bigint | Buffer)[]): void => void socket.write(packetOf(fields))
  // The protocol version, the last transaction seen, the timeout, the session and its password.
  send(0, 0n, ANSWER_MS, 0n, Buffer.alloc(16))
  // The last field is the flag for a watch, of which ZooKeeper reads one byte.
  send(1, OPERATION.getData, Buffer.from(path), 0)
  send(2, OPERATION.closeSession)
  const answers = new ByteReader(await buffer(socket))
  answers.view(answers.int32())
  const answer = new ByteReader(answers.view(answers.int32()))
  const [_request, _transaction, error] = [answer.int32(), answer.int64(), answer.int32()]
  return error === 0 ? answer.utf8(answer.int32()) : ''
}

/** ZooKeeper writes the length of a packet, and of each buffer in it, before its bytes. */
function packetOf(fields: readonly (number | bigint | Buffer)[]): Buffer {
  const writer = new ByteWriter()
  writer.int32(0)
  for (const field of fields) {
    if (typeof field === 'bigint') writer.int64(field)
    else writer.int32(typeof field === 'number' ? field : field.length)
    if (Buffer.isBuffer(field)) writer.bytes(field)
  }
  const packet = writer.toBuffer()
  packet.writeInt32BE(packet.length - 4)
  return packet
}
