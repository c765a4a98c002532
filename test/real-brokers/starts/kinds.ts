import { basename, dirname } from 'node:path'
import { childrenOf, type Image, isWithin } from './image.js'
import { configuredDirs, realLogDirs, type Setup } from './setups.js'

const METADATA_LOG = '__cluster_metadata-0'

function shapeOf(path: string): string {
  return basename(path).replace(/^\d+_[\w-]{22}|\d{10,}/g, 'N')
}

/** A path without what differs between two runs of the broker: the offsets in Kafka's own logs, and ids. */
export function steadyName(path: string): string {
  return /\/(__|remote-log-index-cache)/.test(path) ? `${dirname(path)}/${shapeOf(path)}` : path
}

function kindOf(setup: Setup, image: Image, path: string): string {
  const [name, parent] = [basename(path), dirname(path)]
  if (image.get(path)!.type === 'link') return 'link'
  if (realLogDirs(setup).includes(path)) return 'log directory'
  if (path === setup.metadataDir) return 'metadata directory'
  if (name === METADATA_LOG) return 'metadata log'
  if (realLogDirs(setup).includes(parent)) return name.endsWith('-0') ? 'partition folder' : name
  if (parent === setup.metadataDir) return `${name} of the metadata directory`
  const alike = childrenOf(image, parent).filter((other) => shapeOf(other) === shapeOf(path))
  const place = path === alike.at(-1) ? 'last ' : path === alike[0] ? 'first ' : 'middle '
  const owner = basename(parent) === METADATA_LOG ? 'metadata' : parent.endsWith('-0') ? 'partition' : basename(parent)
  return `${shapeOf(path) === name ? '' : place}${shapeOf(path)} of ${owner}`
}

/** Every path in the configured directories by its kind, so that a file of a newer Kafka gets its faults too. */
export function pathsByKind(setup: Setup, image: Image): Map<string, string[]> {
  const roots = [...configuredDirs(setup), ...setup.logDirs]
  const kinds = new Map<string, string[]>()
  for (const path of [...image.keys()].sort()) {
    if (!roots.some((root) => isWithin(path, root))) continue
    const kind = kindOf(setup, image, path)
    kinds.set(kind, [...(kinds.get(kind) ?? []), path])
  }
  return kinds
}
