// The proxy of late-assignments.ts. It has its own thread: the test's can be busy for longer than a broker's session.
import { connect, createServer } from 'node:net'
import { parentPort, workerData as port } from 'node:worker_threads'

const BROKER_REGISTRATION = 62
const BROKER_HEARTBEAT = 63
const ASSIGN_REPLICAS_TO_DIRS = 73
/** In a BrokerHeartbeat response, after the size, the header, the throttle time, the error code and `isCaughtUp`. */
const IS_FENCED_AT = 16

let isFenced = true
const held = []

createServer((broker) => {
  const controller = connect(port, '127.0.0.1')
  for (const event of ['error', 'close']) {
    broker.on(event, () => controller.destroy())
    controller.on(event, () => broker.destroy())
  }
  const heartbeats = new Set()
  onFrames(broker, (request) => {
    const apiKey = request.readInt16BE(4)
    if (apiKey === BROKER_REGISTRATION) isFenced = true
    if (apiKey === BROKER_HEARTBEAT) heartbeats.add(request.readInt32BE(8))
    // The report has a connection of its own, so nothing overtakes it there.
    if (apiKey === ASSIGN_REPLICAS_TO_DIRS && isFenced) held.push(() => controller.write(request))
    else controller.write(request)
  })
  onFrames(controller, (response) => {
    broker.write(response)
    if (!heartbeats.delete(response.readInt32BE(4))) return
    isFenced = response[IS_FENCED_AT] !== 0
    if (!isFenced) for (const send of held.splice(0)) send()
  })
}).listen(port, '127.0.0.2', () => parentPort.postMessage('listening'))

function onFrames(socket, onFrame) {
  let pending = Buffer.alloc(0)
  socket.setNoDelay().on('data', (chunk) => {
    pending = Buffer.concat([pending, chunk])
    while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE(0)) {
      const frame = pending.subarray(0, 4 + pending.readInt32BE(0))
      pending = pending.subarray(frame.length)
      onFrame(frame)
    }
  })
}
