import { copyFile as copyLocalFile, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { unusable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import type { LogEnd } from '../../kafka/cluster/nodes.js'
import { NO_OP_RECORD, onlyVoterRecord } from '../../kafka/protocol/metadata-log/record-frame.js'
import { encodeBatch } from '../../kafka/records/encode-batch.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { copyFile } from '../copy/owned-files.js'
import { METADATA_TOPIC_ID } from '../inspection/metadata-checks.js'
import { type MetadataLog, metadataFilesIn, readMetadataLog } from '../inspection/metadata-log.js'
import { METADATA_FOLDER, QUORUM_STATE_FILE } from '../log-dir/folder-names.js'
import { partitionMetadataText, TOPIC_ID_FILE } from '../log-dir/log-copies.js'

/**
 * How far the epoch of a rebuilt log lies beyond any that a node has seen. Former voters that return can form a second
 * quorum, and the brokers follow the higher epoch. A lone voter of Kafka 3.9 gains about 35,000 epochs a day.
 */
export const EPOCH_JUMP = 1_000_000

/**
 * Copies a node's newest snapshot, the segments from there on and its vote to this machine, and reads that copy. A file
 * that cannot be read leaves a copy that is damaged or shorter, which the result shows.
 */
export async function saveMetadataLog(disks: Disks, dir: string, into: string): Promise<MetadataLog> {
  const [from, to] = [join(dir, METADATA_FOLDER), join(into, METADATA_FOLDER)]
  const names = (await disks.list(from).catch(unusable)) ?? []
  const { snapshot, segments } = metadataFilesIn(names, 'recent')
  makeFolder(to)
  for (const name of [snapshot ?? [], segments, names.filter((one) => one === QUORUM_STATE_FILE)].flat())
    await copyFile({ disks, owner: null }, join(from, name), join(to, name)).catch(unusable)
  return readMetadataLog(localDisks, into, 'recent')
}

interface Continuation {
  readonly epoch: number
  /** The only voter from then on. Null in a static quorum, whose voters are in the settings. */
  readonly voter: Parameters<typeof onlyVoterRecord>[0] | null
}

/**
 * Makes the folder that a controller starts from: a saved copy without its vote and any torn end, and one more batch.
 * That batch has a new epoch, so this log wins every election, and no running broker is ahead of it. Kafka builds the
 * indexes and the epoch checkpoint at its start.
 * @returns the new log, as it reads back
 */
export async function buildMetadataLog(
  saved: { readonly dir: string; readonly end: LogEnd; readonly intactBytes: number },
  into: string,
  { epoch, voter }: Continuation,
): Promise<MetadataLog> {
  const [from, to] = [join(saved.dir, METADATA_FOLDER), join(into, METADATA_FOLDER)]
  const { snapshot, segments } = metadataFilesIn(await localDisks.list(from), 'recent')
  makeFolder(to)
  for (const name of [snapshot ?? [], segments].flat()) await copyLocalFile(join(from, name), join(to, name))
  const last = segments.at(-1)
  if (last !== undefined)
    await (saved.intactBytes === 0 ? rm(join(to, last)) : truncate(join(to, last), saved.intactBytes))
  const { offset } = saved.end
  const record = {
    offset,
    timestamp: Date.now(),
    headers: [],
    ...(voter === null ? NO_OP_RECORD : onlyVoterRecord(voter)),
  }
  const batch = encodeBatch({ records: [record], leaderEpoch: epoch, isControl: voter !== null })
  await writeFile(join(to, `${String(offset).padStart(20, '0')}.log`), batch)
  await writeFile(join(to, TOPIC_ID_FILE), partitionMetadataText(METADATA_TOPIC_ID))
  return readMetadataLog(localDisks, into, 'recent')
}
