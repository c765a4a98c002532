import { askPort } from './ask-port.js'
import type { Disks } from './disks.js'
import { boundHostOf, brokerListenersIn } from './listeners.js'
import { activityOn, socketsOn } from './process-activity.js'

export const SUSPENDED_TEXT =
  'Its process is suspended, as by SIGSTOP or a debugger. If that is a mistake, SIGCONT resumes it.'

/** What a host shows of a broker that does not answer there. */
interface SignOfHang {
  readonly text: string
  /**
   * Whether the only sign is that new connections wait in the kernel's queue. A frozen process causes that, but so does
   * a healthy broker at max.connections, which goes on serving the clients and followers that it has.
   */
  readonly mayBeFull: boolean
}

/** Checks on a broker's host whether its process hangs. Returns null if it finds no sign. @throws HostError */
export async function hangOnHost(disks: Disks, broker: number): Promise<SignOfHang | null> {
  const process = await activityOn(disks, (await disks.layoutOf(broker)).logDirs)
  if (process === null) return null
  if (process.isSuspended) return { text: SUSPENDED_TEXT, mayBeFull: false }
  let full: SignOfHang | null = null
  for (const { listener } of brokerListenersIn((await disks.settingsOf(broker)).values)) {
    const { port } = listener
    const isSilent = async (): Promise<boolean> =>
      (await askPort(disks.shellOf(broker), { host: boundHostOf(listener) ?? 'localhost', port }, 'kafka')) === 'silent'
    const hasAccepted = async (): Promise<boolean> => (await waitingConnections(disks, broker, port)) === 0
    if (!(await isSilent())) continue
    // A broker at max.connections accepts one more connection, and then waits for a free slot. So only a second
    // connection that is accepted and not answered proves a hang.
    if (await hasAccepted()) {
      if (!(await isSilent())) continue
      if (await hasAccepted())
        return {
          text: `Its port ${port} accepts connections and answers no request, even on its own host.`,
          mayBeFull: false,
        }
    }
    full ??= { text: `Its port ${port} takes no new connection, even on its own host.`, mayBeFull: true }
  }
  return full
}

/** How many connections to a port the process has not accepted. Null if its network does not list the port. */
async function waitingConnections(disks: Disks, broker: number, port: number): Promise<number | null> {
  // The state 0A is LISTEN, whose receive queue counts these connections.
  const queues = [...(await socketsOn(disks, broker)).matchAll(/:([0-9A-F]{4}) \S+ 0A \S+:(\S+)/g)]
    .filter(([, own = '']) => Number.parseInt(own, 16) === port)
    .map(([, , waiting = '']) => Number.parseInt(waiting, 16))
  return queues.length === 0 ? null : Math.max(...queues)
}
