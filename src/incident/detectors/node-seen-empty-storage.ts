import { nodeClusterStore, type StoredFormat, storedAt } from '../../lib/files/node-cluster-store.js'
import { isNothing, NOTHING_REMEMBERED, type Remembered, type SeenEmptyStorage } from './remembered.js'
import { rememberedOf, rememberedText, SEEN_EMPTY_FORMAT } from './seen-empty-file.js'

const FORMAT: StoredFormat<Remembered> = {
  prefix: 'seen-empty-',
  version: { key: 'format', newest: SEEN_EMPTY_FORMAT },
  nothing: NOTHING_REMEMBERED,
  parse(bytes, path) {
    const read = rememberedOf(bytes, path)
    return read === null ? null : { clusterId: read.clusterId, value: read.remembered }
  },
  text: (clusterId, remembered) => (isNothing(remembered) ? null : rememberedText(clusterId, remembered)),
}

/**
 * In a folder of this machine, one file for each cluster, for its owner alone (folder 0700, file 0600). `servers`: where the cluster is reached; kept
 * with what is remembered.
 */
export function nodeSeenEmptyStorage(folder: string, servers: readonly string[] = []): SeenEmptyStorage {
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

/** What is remembered about clusters that were reached at one of these servers. Unreadable files count as nothing. */
export async function rememberedAt(
  folder: string,
  servers: readonly string[],
): Promise<{ readonly clusterId: string; readonly remembered: Remembered }[]> {
  return (await storedAt(folder, FORMAT, servers)).map(({ clusterId, value }) => ({ clusterId, remembered: value }))
}
