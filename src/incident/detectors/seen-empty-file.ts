import { z } from 'zod'
import { nodeClusterStore, type StoredFormat, storedAt } from '../../lib/files/node-cluster-store.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { readStrictJson } from '../../lib/strict-json.js'
import { declarationSchema } from './declarations.js'
import type { RememberedFacts } from './remembered.js'
import { hasNothingToRemember, NOTHING_REMEMBERED, type RememberedFactsStore } from './remembered.js'
import { brokerSeenEmptySchema } from './seen-empty.js'
import { wipedPartitionSchema } from './seen-partition.js'
import { unreadDiskSchema } from './unread-disks.js'

/** Files of the first releases have no format number and count as format 1. */
const SEEN_EMPTY_FORMAT = 1

/** The schema of the file. The defaults, also those of its parts, stand for keys that older releases did not write. */
const contents = z.object({
  format: z.literal(SEEN_EMPTY_FORMAT).optional(),
  clusterId: z.string(),
  servers: z.array(z.string()).default([]),
  seenEmpty: z.array(brokerSeenEmptySchema).default([]),
  wiped: z.array(wipedPartitionSchema).default([]),
  unreadDisks: z.array(unreadDiskSchema).default([]),
  declarations: z.array(declarationSchema).exactOptional(),
})

export function serializeRememberedFacts(clusterId: string, remembered: RememberedFacts): string {
  const { servers, seenEmpty, wiped, unreadDisks, declarations } = remembered
  return `${JSON.stringify({ format: SEEN_EMPTY_FORMAT, clusterId, servers, seenEmpty, wiped, unreadDisks, declarations })}\n`
}

/** Returns null if any entry cannot be parsed, because a partial result would be mistaken for all the facts. */
export function parseRememberedFacts(
  bytes: Uint8Array,
  path: string,
): { readonly clusterId: string; readonly remembered: RememberedFacts } | null {
  try {
    const parsed = contents.safeParse(readStrictJson(bytes, path).value)
    if (!parsed.success) return null
    const { format: _, clusterId, ...remembered } = parsed.data
    return { clusterId, remembered }
  } catch (error) {
    if (error instanceof InputFileError) return null
    throw error
  }
}

const FORMAT: StoredFormat<RememberedFacts> = {
  prefix: 'seen-empty-',
  version: { key: 'format', newest: SEEN_EMPTY_FORMAT },
  nothing: NOTHING_REMEMBERED,
  parse(bytes, path) {
    const read = parseRememberedFacts(bytes, path)
    return read === null ? null : { clusterId: read.clusterId, value: read.remembered }
  },
  text: (clusterId, remembered) =>
    hasNothingToRemember(remembered) ? null : serializeRememberedFacts(clusterId, remembered),
}

/**
 * Stores the safety facts in a local folder, with one file for each cluster that only its owner can read. `servers` are
 * the cluster's addresses, which are saved with the facts.
 */
export function rememberedFactsFileStore(folder: string, servers: readonly string[] = []): RememberedFactsStore {
  const store = nodeClusterStore(folder, FORMAT)
  return {
    load: store.load,
    update: (clusterId, change) =>
      store.update(clusterId, (kept) => {
        const next = change(kept)
        return next === kept ? kept : { ...next, servers: [...new Set([...next.servers, ...servers])].sort() }
      }),
  }
}

/** Loads the facts of the clusters that were reached at any of these addresses. Unreadable files are skipped. */
export async function loadRememberedFactsByServers(
  folder: string,
  servers: readonly string[],
): Promise<{ readonly clusterId: string; readonly remembered: RememberedFacts }[]> {
  return (await storedAt(folder, FORMAT, servers)).map(({ clusterId, value }) => ({ clusterId, remembered: value }))
}
