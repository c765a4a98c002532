import { SAFE_HOST } from '../assessment/repair/repair-commands.js'
import type { HostSettings } from '../kafka/config/host-settings.js'
import { rolesMarksOf } from './controller-only.js'
import { HostError } from './files.js'
import { keyOf } from './key.js'
import type { NodeAddress, Supervisor } from './supervisor.js'

/**
 * The supervisor for hosts that are reached with --host-prefix, where the real supervisor is unknown. It stops and
 * starts no node, and reports a state only for a node whose settings this program has edited. If `settings` is null, it
 * reaches no host.
 */
export function prefixSupervisor(settings: HostSettings | null): Supervisor {
  return {
    key: settings && keyOf(settings),
    findNodes: async () => [],
    accessTo: (node) => filledSettings(settings, node),
    settingsOf: async () => null,
    async stateOf({ broker }, disks) {
      const marks = settings === null ? [] : rolesMarksOf(await disks.settingsOf(broker))
      if (marks.length === 0) return null
      const phase = (await disks.processOf(broker)) === 'stopped' ? 'stopped' : 'running'
      return { name: `node ${broker}`, phase, runId: null, uptimeMs: null, restarts: null, lastExit: null, marks }
    },
    plan: () => null,
    close() {},
  }
}

/** Says that a node's host name is missing, and how to give it. The caller ends the sentence. */
export function unknownHostText(node: number): string {
  return `The host name of node ${node} is not known: give --broker-endpoint ${node}=HOST:PORT`
}

/** The settings with the node's id and host in place of {broker} and {host}. @throws HostError */
export function filledSettings(settings: HostSettings | null, { broker, host }: NodeAddress): HostSettings {
  if (settings === null) {
    throw new HostError(`The host of node ${broker} cannot be reached: give --host-prefix, or a profile with one.`)
  }
  const fill = (text: string): string =>
    text.replaceAll('{broker}', String(broker)).replaceAll('{host}', () => {
      if (host !== null && SAFE_HOST.test(host)) return host
      throw new HostError(`${unknownHostText(broker)}, or write the name in place of {host}.`)
    })
  const entries = Object.entries(settings)
  const filled = entries.map(([key, value]) => [key, typeof value === 'string' ? fill(value) : value.map(fill)])
  return Object.fromEntries(filled)
}
