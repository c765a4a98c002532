import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { RunningSimulator } from '../../src/simulator/simulator.js'

// A journal only makes sense beside the cluster that its run left. Sending the release's own requests again rebuilds
// that cluster without the code under test.

/** A request that changed the cluster; `frame` is its bytes in base64. */
export interface Write {
  readonly broker: number
  readonly frame: string
}

/** Produce, OffsetCommit, InitProducerId, ElectLeaders, IncrementalAlterConfigs, AlterPartitionReassignments. */
const WRITING_API_KEYS = [0, 8, 22, 43, 44, 45]

/** Reports each write that this simulator receives, until the returned function is called. */
export function watchWrites({ ports }: RunningSimulator, onWrite: (write: Write) => void): () => void {
  const onConnection = (message: unknown) => {
    const { socket } = message as { socket: Socket }
    const broker = [...ports].find(([, port]) => port === socket.localPort)?.[0]
    if (broker === undefined) return
    let pending = Buffer.alloc(0)
    socket.on('data', (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk])
      while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE(0)) {
        const frame = pending.subarray(0, 4 + pending.readInt32BE(0))
        pending = pending.subarray(frame.length)
        if (WRITING_API_KEYS.includes(frame.readInt16BE(4))) onWrite({ broker, frame: frame.toString('base64') })
      }
    })
  }
  subscribe('net.server.socket', onConnection)
  return () => unsubscribe('net.server.socket', onConnection)
}

export async function replayWrite({ ports }: RunningSimulator, { broker, frame }: Write): Promise<void> {
  const socket = connect(ports.get(broker)!, '127.0.0.1')
  socket.write(Buffer.from(frame, 'base64'))
  await once(socket, 'data')
  socket.destroy()
}
