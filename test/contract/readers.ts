import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { readEntries, readHeader } from '../../src/disks/copy/journal.js'
import { parseInspection } from '../../src/disks/inspection/inspection.js'
import { readRemedy } from '../../src/disks/remedy/journal.js'
import { knownAddresses, knownAddressesFile } from '../../src/hosts/known-addresses.js'
import { parseRememberedFacts, serializeRememberedFacts } from '../../src/incident/detectors/seen-empty-file.js'
import { parseExport } from '../../src/incident/files/export-file.js'
import { progressOf, progressText } from '../../src/incident/files/progress-file.js'
import { seenPlacementsOf, seenPlacementsText } from '../../src/incident/files/seen-placements-file.js'
import type { WatchedPartition } from '../../src/incident/state/progress.js'
import { keysOfLosses } from '../../src/incident/state/unknown-loss-list.js'
import { type Entry, ProducedBefore } from '../../src/salvage/produce/produce-journal.js'
import { unpackedPartitions } from './packed-incident.js'

// No command prints all of these files. What the program keeps of one, written again, shows that nothing was dropped.

type Reader = (file: string) => object | null | Promise<object | null>

function progress(bytes: Buffer): object {
  const { clusterId, value } = progressOf(bytes)!
  // Formats 1 and 2 also list the unknown losses by broker, which follows from what is kept.
  const withBrokers = (key: string, part: WatchedPartition[]) =>
    key === 'partitions' ? part.map((one) => (one.unknownLosses ? { ...one, ...keysOfLosses(one) } : one)) : part
  return { ...JSON.parse(progressText(clusterId, value), withBrokers), format: JSON.parse(bytes.toString()).format }
}

function remembered(bytes: Buffer): object {
  const stored = parseRememberedFacts(bytes, 'released')!
  return JSON.parse(serializeRememberedFacts(stored.clusterId, stored.remembered))
}

function placements(bytes: Buffer): object {
  const { clusterId } = JSON.parse(bytes.toString())
  return JSON.parse(seenPlacementsText(clusterId, seenPlacementsOf(bytes, clusterId)!))
}

function exported(file: string): object {
  const parts = parseExport(readFileSync(file), file)
  const bytes = (part: object) => Buffer.from(JSON.stringify(part))
  return {
    ...parts,
    incident: progress(bytes(parts.incident)),
    seenEmpty: remembered(bytes(parts.seenEmpty)),
    placements: placements(bytes(parts.placements)),
  }
}

async function addresses(file: string): Promise<object> {
  const known = await knownAddresses(knownAddressesFile(dirname(file), /addresses-([^/]*)\.json$/.exec(file)![1]!))
  return { brokers: [...known].map(([id, host]) => ({ id, host })) }
}

/** The entries of format 2 in a replay's journal, by their route. The program keeps none of format 1. */
function entriesByRoute(file: string): Record<string, Entry[]> {
  const routes: Record<string, Entry[]> = {}
  for (const line of readFileSync(file, 'utf8').split('\n').filter(Boolean)) {
    const { format, entry } = JSON.parse(line)
    const route = JSON.stringify(entry.route)
    if (format === 2) routes[route] = [...(routes[route] ?? []), entry]
  }
  return routes
}

async function produced(file: string): Promise<object> {
  const journal = await ProducedBefore.read(dirname(file))
  const entriesOf = (route: string) =>
    journal.entriesOf(JSON.parse(route)).map((entry) => ({
      ...entry,
      ...(entry.type === 'sending' && { origins: [...entry.origins].map(({ epoch, from, to }) => [epoch, from, to]) }),
    }))
  return Object.fromEntries(Object.keys(entriesByRoute(file)).map((route) => [route, entriesOf(route)]))
}

const READERS: readonly [RegExp, Reader][] = [
  [/\/seen\/incident-.*\.json$/, (file) => progress(readFileSync(file))],
  [/\/seen\/seen-empty-.*\.json$/, (file) => remembered(readFileSync(file))],
  [/\/seen\/seen-placements-.*\.json$/, (file) => placements(readFileSync(file))],
  [/\/seen\/addresses-.*\.json$/, addresses],
  [/\/produced\.jsonl$/, produced],
  [/^export\.json$/, exported],
  [/^inspection\.json$/, (file) => parseInspection(readFileSync(file), file)],
  [/\/remedy\.json$/, (file) => readRemedy(dirname(file))],
  [/\/copy\.json$/, (file) => readHeader(dirname(file))],
  [
    /\/journal\.json$/,
    async (file) =>
      (await readEntries(dirname(dirname(file)))).find(({ topic, partition }) =>
        dirname(file).endsWith(`/${topic}-${partition}`),
      ) ?? null,
  ],
]

/** `path`: relative to the scratch folder. */
export function readerOf(path: string): Reader | undefined {
  return READERS.find(([pattern]) => pattern.test(path))?.[1]
}

/** Without the keys that only identify and protect the file. */
export function contentsOf(file: string): object {
  if (file.endsWith('.jsonl')) return entriesByRoute(file)
  const { kind, format, placementsVersion, sha256, checksum, ...contents } = JSON.parse(readFileSync(file, 'utf8'))
  const mayBePacked = format >= 2 && file.includes('/seen/incident-')
  return mayBePacked ? { ...contents, partitions: unpackedPartitions(contents.partitions) } : contents
}
