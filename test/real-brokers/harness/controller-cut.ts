import { writeFile } from 'node:fs/promises'
import { connect, createServer, type Socket } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { ClusterOptions } from './cluster.js'
import { freePorts } from './free-ports.js'
import { temporaryFolder } from './leftovers.js'

/** Name under which the brokers find the controller; each JVM resolves it by its own file (jdk.net.hosts.file). */
const CONTROLLER = 'controller.test'

export interface ControllerCut {
  /** For startCluster. */
  readonly options: Pick<ClusterOptions, 'controllerAt' | 'systemProperties' | 'brokerSystemProperties'>
  /** Nothing of the chosen brokers reaches the controller any more, nor the other way: connections break, new ones are refused. */
  cut(): void
  close(): void
}

/**
 * Has these brokers reach the controller through a proxy on 127.0.0.2, and all others directly. The proxy needs the
 * controller's own port, so that the endpoint that the controller advertises, by name, leads each where it should.
 */
export async function routeThroughProxy(
  brokers: readonly number[],
): Promise<{ port: number; options: ControllerCut['options'] }> {
  const [port] = await freePorts(1)
  if (port === undefined) throw new Error('no port for the controller')
  const folder = temporaryFolder()
  const hosts = { direct: join(folder, 'hosts-direct'), proxied: join(folder, 'hosts-proxied') }
  // No other name is resolved then: that of the machine is asked for, too.
  const others = `127.0.0.1 localhost\n127.0.0.1 ${hostname()}\n`
  await writeFile(hosts.direct, `127.0.0.1 ${CONTROLLER}\n${others}`)
  await writeFile(hosts.proxied, `127.0.0.2 ${CONTROLLER}\n${others}`)
  return {
    port,
    options: {
      controllerAt: { host: CONTROLLER, port },
      systemProperties: { 'jdk.net.hosts.file': hosts.direct },
      brokerSystemProperties: (id) => (brokers.includes(id) ? { 'jdk.net.hosts.file': hosts.proxied } : {}),
    },
  }
}

/** A way to cut brokers off from the controller. */
export async function controllerCut(brokers: readonly number[]): Promise<ControllerCut> {
  const { port, options } = await routeThroughProxy(brokers)
  const sockets = new Set<Socket>()
  const proxy = createServer((inside) => {
    const outside = connect(port, '127.0.0.1')
    for (const [one, other] of [
      [inside, outside],
      [outside, inside],
    ] as const) {
      sockets.add(one)
      one.pipe(other)
      one.on('error', () => other.destroy())
      one.on('close', () => {
        sockets.delete(one)
        other.destroy()
      })
    }
  })
  await new Promise<void>((resolve, reject) => {
    proxy.once('error', reject)
    proxy.listen(port, '127.0.0.2', resolve)
  })
  const cut = () => {
    proxy.close()
    for (const socket of sockets) socket.destroy()
  }
  return { options, cut, close: cut }
}
