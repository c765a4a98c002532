import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { clusterFileName, replaceFile } from '../lib/files/cluster-file.js'
import { makeFolder } from '../lib/files/make-folder.js'

const contents = z.object({ format: z.literal(1), brokers: z.array(z.object({ id: z.number(), host: z.string() })) })

export function knownAddressesFile(folder: string, clusterId: string): string {
  return join(folder, `addresses-${clusterFileName(clusterId)}.json`)
}

/**
 * The host on which each broker last ran, since Kafka may report no address for a broker that is down. A damaged file
 * counts as empty, and is replaced when the cluster next reports its brokers.
 */
export function knownAddresses(path: string): Promise<ReadonlyMap<number, string>> {
  return readFile(path, 'utf8')
    .then((text) => new Map(contents.parse(JSON.parse(text)).brokers.map(({ id, host }) => [id, host])))
    .catch(() => new Map())
}

/** Stores the hosts of these brokers, and keeps those of all others. */
export async function rememberAddresses(path: string, seen: readonly (readonly [number, string])[]): Promise<void> {
  const known = await knownAddresses(path)
  if (seen.every(([id, host]) => known.get(id) === host)) return
  const brokers = [...new Map([...known, ...seen])].map(([id, host]) => ({ id, host }))
  makeFolder(dirname(path))
  await replaceFile(path, `${JSON.stringify({ format: 1, brokers })}\n`)
}
