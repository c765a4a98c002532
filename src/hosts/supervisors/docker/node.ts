import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { HostError } from '../../files.js'
import { nodeIdIn } from '../../find-node.js'
import { type ImageLayout, settingsInVariables } from '../../image-layouts.js'
import { logDirsIn, type NodeSettings, valuesIn } from '../../layout.js'
import { fileIn } from './client.js'
import { type Container, storageOf } from './container.js'

/** A container that may run a Kafka node. Its settings include passwords, so they are never stored or printed. */
export interface Candidate {
  /** Null if neither its settings nor its disks give one. */
  readonly id: number | null
  readonly container: Container
  readonly layout: ImageLayout
  /** The path of its settings in the container. */
  readonly file: string
  /** Its settings as a properties file, in ISO-8859-1. */
  readonly text: string
  readonly values: NodeSettings['values']
  /** Whether the log directory is only the default of an image layout that the container may not have. */
  readonly hasGuessedDirs: boolean
}

export interface DockerNode extends Candidate {
  readonly id: number
}

export function hasId(candidate: Candidate): candidate is DockerNode {
  return candidate.id !== null
}

/** Whether the container's command is the one that starts Kafka in its layout. */
export function runsKafka({ container, layout }: Pick<Candidate, 'container' | 'layout'>): boolean {
  return container.command.join(' ').includes(layout.runScript)
}

/**
 * Reads a container's settings.
 *
 * The generated file alone is not enough. A crash loop rewrites it at each start, so it may be read half written, and
 * a start that fails early leaves the image's sample file in its place. The variables therefore override it, unless
 * the image prefers a mounted file, or a command of the operator's may have changed them before the start.
 */
export async function readCandidate(
  container: Container,
  layout: ImageLayout,
  given: Partial<HostSettings>,
): Promise<Candidate> {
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
  const hasGuessedDirs = content === null && !runsKafka({ container, layout }) && !/^log\.dirs?=/m.test(variables)
  const node = { container, layout, file, text, values: valuesIn(text, `${container.name}:${file}`), hasGuessedDirs }
  const id = layout.isUnproven
    ? ((await idOnDisk(node)) ?? idInPlainVariable(container))
    : (nodeIdIn(node.values) ?? (await idOnDisk(node)))
  return { ...node, id: id ?? null }
}

function idInPlainVariable({ environment }: Container): number | undefined {
  const text = environment.get('NODE_ID') ?? environment.get('BROKER_ID') ?? ''
  return /^\d+$/.test(text) ? Number(text) : undefined
}

/** In ZooKeeper mode, a broker may have generated its id. Any of its directories may be the one that was emptied. */
async function idOnDisk(node: Omit<Candidate, 'id'>): Promise<number | undefined> {
  for (const path of logDirsOf(node).map((dir) => `${dir}/meta.properties`)) {
    const id = nodeIdIn(valuesIn((await fileIn(node.container, path)) ?? '', `${node.container.name}:${path}`))
    if (id !== undefined) return id
  }
  return undefined
}

/** The directory of the metadata log comes first. */
export function logDirsOf({ container, values }: Omit<Candidate, 'id'>): string[] {
  return logDirsIn(values, container.workingDir)
}

/** A log directory that is on no volume, where a helper would find it empty. */
interface MissingVolume {
  /** Printed by every command, even if the node is healthy. */
  readonly warning: string
  /** Printed by a command that needs the disks, with the steps to reach them. Absent if there are no such steps. */
  readonly obstacle?: string
}

/** Null if all log directories are on volumes. */
export function missingVolumeOf(node: DockerNode, givenDirs?: readonly string[]): MissingVolume | null {
  const { container } = node
  const dir = (givenDirs ?? logDirsOf(node)).find((one) => storageOf(container, one) !== 'volume')
  if (dir === undefined) return null
  if (givenDirs === undefined && node.hasGuessedDirs)
    return {
      warning: `The log directories of container ${container.name} are not known. Give --server-properties, with the path inside it.`,
    }
  const fact = `${dir} of container ${container.name} is on no volume, so this program cannot read it`
  if (storageOf(container, dir) === 'memory')
    return { warning: `${fact}. It is in memory, and a stop deletes its records.` }
  return {
    warning: `${fact}. Removing or recreating the container deletes its records.`,
    obstacle: `${fact}. While the container is stopped, run "docker cp ${container.name}:${dir} broker-${node.id}". Only then mount the copy at that path, and run "docker compose create" and recover.`,
  }
}
