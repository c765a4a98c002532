import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { replaceFile } from '../lib/files/cluster-file.js'
import { makeFolder } from '../lib/files/make-folder.js'
import { keyOf } from './key.js'
import { launch } from './launches.js'

const knownNode = launch.extend({ id: z.number(), clusterId: z.string().nullable() })
const contents = z.object({ format: z.literal(1), nodes: z.array(knownNode) })

/** A node as it last ran. */
export type KnownNode = Readonly<z.infer<typeof knownNode>>

/**
 * The path of the file that remembers one host's nodes.
 * @param prefix the host prefix with its placeholders filled in, which identifies the host
 */
export function knownNodesFile(folder: string, prefix: readonly string[]): string {
  return join(folder, `host-${keyOf(prefix)}.json`)
}

/** Reads the remembered nodes. A damaged file counts as empty, since the next look at a running node rewrites it. */
export function knownNodes(path: string): Promise<KnownNode[]> {
  return readFile(path, 'utf8')
    .then((text) => contents.parse(JSON.parse(text)).nodes)
    .catch(() => [])
}

/** Stores the launches of these nodes, and keeps those of all others. */
export async function rememberNodes(path: string, running: readonly KnownNode[]): Promise<void> {
  const known = await knownNodes(path)
  const isSame = (a: KnownNode, b: KnownNode) => a.id === b.id && (a.file === b.file || a.clusterId === b.clusterId)
  const nodes = [...known.filter((old) => !running.some((node) => isSame(node, old))), ...running]
  // The schema drops every other key, and with them the values of the properties file.
  const stored = contents.parse({ format: 1, nodes: nodes.toSorted((a, b) => a.id - b.id) })
  if (JSON.stringify(stored.nodes) === JSON.stringify(known)) return
  makeFolder(dirname(path))
  await replaceFile(path, `${JSON.stringify(stored)}\n`)
}
