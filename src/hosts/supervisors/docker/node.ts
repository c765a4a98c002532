import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { HostError } from '../../files.js'
import { nodeIdIn } from '../../find-node.js'
import { type ImageLayout, settingsInVariables } from '../../image-layouts.js'
import { logDirsIn, type NodeSettings, valuesIn } from '../../layout.js'
import { fileIn } from './client.js'
import { type Container, storageOf } from './container.js'

/** A Kafka node in a container. Its settings include passwords, so they are never stored or printed. */
export interface DockerNode {
  readonly id: number
  readonly container: Container
  readonly layout: ImageLayout
  /** The path of its settings in the container. */
  readonly file: string
  /** Its settings as a properties file, in ISO-8859-1. */
  readonly text: string
  readonly values: NodeSettings['values']
}

/**
 * Reads a container's settings. Returns null if neither they nor its disk give a node id.
 *
 * The generated file alone is not enough. A crash loop rewrites it at each start, so it may be read half written, and
 * a start that fails early leaves the image's sample file in its place. The variables therefore override it, unless
 * the image prefers a mounted file, or a command of the operator's may have changed them before the start.
 */
export async function readNode(
  container: Container,
  layout: ImageLayout,
  given: Partial<HostSettings>,
): Promise<DockerNode | null> {
  const variables = Buffer.from(settingsInVariables(layout, container.environment)).toString('latin1')
  const named = given.hostPrefix === undefined ? given.serverProperties : undefined
  const file =
    named?.replaceAll('{broker}', String(nodeIdIn(valuesIn(variables, container.name)))) ??
    (container.startedAt === null ? layout.mountedFile : layout.settingsFile)
  const content = await fileIn(container, file)
  if (content === null && named !== undefined && !layout.isUnproven)
    throw new HostError(`${container.name}:${file}: no such file; correct --server-properties`)
  const variablesWin = named === undefined && layout.variablesWin && container.command.includes(layout.runScript)
  const defaults = layout.logDir === null ? '' : `log.dir=${layout.logDir}`
  const text = [defaults, ...(variablesWin ? [content, variables] : [variables, content])].join('\n\n')
  const node = { container, layout, file, text, values: valuesIn(text, `${container.name}:${file}`) }
  const id = layout.isUnproven
    ? ((await idOnDisk(node)) ?? idInPlainVariable(container))
    : (nodeIdIn(node.values) ?? (await idOnDisk(node)))
  return id === undefined ? null : { ...node, id }
}

function idInPlainVariable({ environment }: Container): number | undefined {
  const text = environment.get('NODE_ID') ?? environment.get('BROKER_ID') ?? ''
  return /^\d+$/.test(text) ? Number(text) : undefined
}

/** In ZooKeeper mode, a broker may have generated its id. */
async function idOnDisk(node: Omit<DockerNode, 'id'>): Promise<number | undefined> {
  const path = `${logDirsOf(node)[0]}/meta.properties`
  return nodeIdIn(valuesIn((await fileIn(node.container, path)) ?? '', `${node.container.name}:${path}`))
}

/** The directory of the metadata log comes first. */
export function logDirsOf({ container, values }: Omit<DockerNode, 'id'>): string[] {
  return logDirsIn(values, container.workingDir)
}

/** Says that a log directory is on no volume, where a helper would find it empty. Null if all are on volumes. */
export function noVolumeText(node: DockerNode, dirs: readonly string[] = logDirsOf(node)): string | null {
  const { container } = node
  const dir = dirs.find((one) => storageOf(container, one) !== 'volume')
  if (dir === undefined) return null
  const fact = `${dir} of container ${container.name} is on no volume, so this program cannot read it`
  return storageOf(container, dir) === 'memory'
    ? `${fact}. It is in memory, and a stop deletes its records.`
    : `${fact}. Removing or recreating the container deletes its records. Copy them with "docker cp ${container.name}:${dir} broker-${node.id}".`
}
