import { formatAddress } from '../../../kafka/protocol/transport/address.js'
import { asControllerOnly } from '../../controller-only.js'
import { listenersIn } from '../../layout.js'
import { parseListener, protocolOf } from '../../listeners.js'
import { TWIN_SETTINGS } from '../../node-process.js'
import { quoted } from '../../shell.js'
import type { ChangeContext } from '../../supervisor.js'
import { docker } from './client.js'
import { type Container, storageOf } from './container.js'
import { type DockerNode, logDirsOf } from './node.js'
import { ownName, ownOptions, scriptCall } from './own-containers.js'

/** Returns a log directory or a TLS store of the controller that is on no volume, so that a twin could not see it. */
export function pathThatTwinLacks(node: DockerNode): string | undefined {
  const { values, container } = node
  const stores = listenersIn(values, 'listeners', true)
    .map(parseListener)
    .filter((listener) => protocolOf(listener, values).endsWith('SSL'))
    .flatMap(({ name }) =>
      ['ssl.keystore.location', 'ssl.truststore.location'].flatMap(
        (key) => values.get(`listener.name.${name.toLowerCase()}.${key}`) ?? values.get(key) ?? [],
      ),
    )
  return [...logDirsOf(node), ...stores].find((path) => storageOf(container, path) !== 'volume')
}

/**
 * Creates a twin, which runs a node as a controller only. The node's own container cannot: it generates its settings at
 * each start from variables that only a new container can change. The twin takes the node's names and addresses, so
 * that the other voters find it.
 */
export async function createTwin({ container, layout, values }: DockerNode): Promise<void> {
  const { hostConfig, networks } = container
  const name = ownName(container, 'controller')
  const sharesNetwork = /^(host$|container:)/.test(hostConfig.NetworkMode)
  const [first = hostConfig.NetworkMode, ...further] = Object.keys(networks)
  const controllerPorts = listenersIn(values, 'listeners', true).map((listener) => parseListener(listener).port)
  const published = container.ports
    .filter(({ inside }) => controllerPorts.includes(inside))
    .map(
      ({ address: host, outside: port, inside }) => `${host === null ? port : formatAddress({ host, port })}:${inside}`,
    )
  const [shell, ...script] = scriptCall('run_twin', layout.startScript, TWIN_SETTINGS)
  await docker([
    'create',
    `--name=${name}`,
    ...ownOptions(container, 'controller'),
    `--user=${container.user}`,
    `--workdir=${container.workingDir}`,
    `--memory=${hostConfig.Memory}`,
    ...repeated('--group-add', hostConfig.GroupAdd),
    `--network=${first}`,
    ...(sharesNetwork ? [] : [`--hostname=${container.hostname}`, ...repeated('--publish', published)]),
    ...addressOptions(container, first, '--network-alias'),
    ...repeated('--add-host', hostConfig.ExtraHosts),
    ...repeated('--dns', hostConfig.Dns),
    ...repeated('--dns-search', hostConfig.DnsSearch),
    `--entrypoint=${shell}`,
    container.image,
    ...script,
  ])
  for (const network of further)
    await docker(['network', 'connect', ...addressOptions(container, network, '--alias'), network, name])
}

/** Starts a twin unless it runs. Its variables and settings may contain passwords, so they are sent through stdin. */
export async function startTwin(node: DockerNode, { run }: ChangeContext): Promise<void> {
  const name = ownName(node.container, 'controller')
  const exports = [...node.container.environment]
    .filter(([variable]) => /^[a-z_]\w*$/i.test(variable))
    .map(([variable, value]) => `export ${variable}=${quoted(value)};`)
  const settings = asControllerOnly(
    node.text,
    { ...node, overridden: [], isControllerOnly: false },
    logDirsOf(node)[0] ?? '',
  )
  const input = Buffer.concat([Buffer.from(`${exports.join(' ')}\n`), Buffer.from(settings, 'latin1')])
  await run(['docker', 'start', name])
  await docker(['exec', '--interactive', name, ...scriptCall('receive_settings', TWIN_SETTINGS)], { input })
}

function addressOptions({ name, networks }: Container, network: string, aliasFlag: string): string[] {
  const own = networks[network]
  // Docker's built-in networks have neither aliases nor fixed addresses.
  if (own === undefined || ['bridge', 'host', 'none'].includes(network)) return []
  return [
    ...repeated(aliasFlag, [name, ...own.Aliases]),
    ...repeated('--ip', [own.IPAMConfig?.IPv4Address]),
    ...repeated('--ip6', [own.IPAMConfig?.IPv6Address]),
  ]
}

function repeated(flag: string, values: readonly (string | undefined)[]): string[] {
  return [...new Set(values)].flatMap((value) => (value ? `${flag}=${value}` : []))
}
