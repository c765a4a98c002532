import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { execa } from 'execa'
import { until } from '../harness/until.js'
import { namesIn, recordValue } from './batches.js'
import { viewAt } from './consumer.js'
import { capture, differences, filtered, type Image, isWithin, restore } from './image.js'
import { BROKER_OWNER } from './jvm.js'
import { configuredDirs } from './setups.js'
import { OTHERS, OWN, SERVER_LOG, type Stand } from './stand.js'

export type Stop = 'clean' | 'unclean'

/** What a real cluster wrote once, for all cases of a setup. */
export interface Written {
  /** The folder in which it ran, which server.log names. */
  readonly root: string
  readonly images: Readonly<Record<Stop, { readonly own: Image; readonly others: Image }>>
  /** The acknowledged records by name, without those that the cleaner removed. */
  readonly ledger: Map<string, { readonly offset: number; readonly isDeleted: boolean }>
  /** The folders that topics had before they were deleted and created again, by their names. */
  readonly oldFolders: Image
}

const CLUSTER_ID = 'c3RhcnRzLW9mLWJyb2tlcg'
/** Each is deleted and created again. Only the first gets new records. */
const REBORN = ['reborn', 'blank']
const COMPACTED = ['cleanup.policy=compact', 'min.cleanable.dirty.ratio=0.01']
const TIERED = ['remote.storage.enable=true', 'local.retention.bytes=2500', 'local.retention.ms=-1', 'retention.ms=-1']
const DELETED_BELOW = 17

/** The clients of the cluster, with the ledger of what it has acknowledged to them. */
export class Workload {
  readonly ledger: Written['ledger'] = new Map()
  #count = 0

  constructor(private readonly stand: Stand) {}

  #ask(...words: readonly (string | number)[]): Promise<string> {
    return this.stand.jvm.ask('client', `127.0.0.1:${this.stand.ports.broker}`, ...words)
  }

  /** It waits for the log, so that the order of the topics decides their directories. */
  async create(topic: string, ...configs: readonly string[]): Promise<void> {
    // Kafka 4 refuses a segment.bytes below 1 MiB.
    const key = this.stand.setup.version.startsWith('4.') ? 'internal.segment.bytes' : 'segment.bytes'
    const create = async () => ({ done: await this.#ask('create', topic, `${key}=2000`, ...configs) })
    await until(`the name ${topic} to be free`, create, { deadlineMs: 20_000 })
    await untilServing(this.stand, `${topic}-0`)
  }

  /** @param keys how many keys the records share. Without it, each has its own. */
  async produce(how: 'plain' | 'commit' | 'abort', topic: string, count: number, keys?: number): Promise<void> {
    const names = Array.from({ length: count }, () => `${topic}.${this.#count++}`)
    const pairs = names.map((name, index) => `${keys === undefined ? name : index % keys}=${recordValue(name)}`)
    const offsets = (await this.#ask(how, topic, ...pairs)).split(' ')
    for (const [index, name] of names.entries()) {
      const isReplaced = keys !== undefined && index < count - keys
      if (!isReplaced) this.ledger.set(name, { offset: Number(offsets[index]), isDeleted: false })
    }
  }

  /** Without an offset, it deletes the topic. */
  async delete(topic: string, below = Infinity): Promise<void> {
    await (below === Infinity ? this.#ask('delete', topic) : this.#ask('trim', topic, below))
    for (const [name, { offset }] of this.ledger) {
      if (name.startsWith(`${topic}.`) && offset < below) this.ledger.set(name, { offset, isDeleted: true })
    }
  }
}

async function untilServing(stand: Stand, partition?: string): Promise<void> {
  const probe = async () => {
    const { alive, partitions } = await viewAt(stand.ports.broker)
    const problems = Object.values(partitions).flatMap(({ problem }) => problem ?? [])
    const isDone = alive.includes(1) && problems.length === 0 && (partition === undefined || partition in partitions)
    return isDone ? { done: undefined } : { seen: { alive, problems } }
  }
  await until('broker 1 to serve its partitions', probe, { deadlineMs: 30_000, everyMs: 20 })
}

export async function format(stand: Stand): Promise<void> {
  const { setup, root, jvm } = stand
  for (const dir of [...configuredDirs(setup), 'remote', OTHERS]) mkdirSync(join(root, dir), { recursive: true })
  for (const [link, dir] of Object.entries(setup.links)) symlinkSync(relative(dirname(link), dir), join(root, link))
  if (setup.metadataDir !== null && isWithin(setup.logDirs[0]!, setup.metadataDir)) {
    mkdirSync(join(root, setup.metadataDir, 'ssl'))
    writeFileSync(join(root, setup.metadataDir, 'ssl', 'ca.pem'), 'This folder is none of Kafka.\n')
  }
  const folders = [...OWN, OTHERS].map((folder) => join(root, folder))
  await execa('chown', ['-hR', `${BROKER_OWNER.uid}:${BROKER_OWNER.gid}`, ...folders])
  for (const id of { only: [1], broker: [1, 2], zookeeper: [] }[setup.role]) {
    await jvm.ask('format', '--cluster-id', CLUSTER_ID, '--config', stand.properties(id))
  }
}

export async function start(stand: Stand): Promise<void> {
  const outcome = await stand.start()
  if (outcome !== 'starts') throw new Error(`broker 1 ${outcome} on healthy disks: ${stand.serverLog().slice(-3_000)}`)
  await untilServing(stand)
}

/** Waits for the cleaner, for tiered storage and for the removal of deleted files, and then copies the running broker. */
function settled(stand: Stand, { ledger }: Workload): Promise<Image> {
  let before: Image = new Map()
  const probe = () => {
    const [last, image] = [before, capture(stand.root, ...OWN)]
    before = image
    const local = [...filtered(image, (path) => /^node.*\.log$/.test(path)).values()].flatMap(({ bytes }) =>
      namesIn(bytes),
    )
    const firstTiered = [...ledger.keys()].filter((name) => name.startsWith('tiered.')).slice(0, 30)
    const open = [
      ...local.filter((name) => !ledger.has(name) || firstTiered.includes(name)),
      ...[...image.keys()].filter((path) => /(-delete|\.deleted|\.cleaned|\.swap|\.tmp|\.part)$/.test(path)),
      ...differences(last, image).filter((line) => !/__cluster_metadata|server\.log/.test(line)),
    ]
    return open.length === 0 ? { done: image } : { seen: open }
  }
  return until('the disks to settle', probe, { deadlineMs: 45_000, everyMs: 400 })
}

/** Stops the other nodes once they have missed broker 1, so that their next start need not wait for any session. */
async function restingOthers(stand: Stand): Promise<Image> {
  if (stand.setup.role !== 'only') {
    await stand.untilAlone()
    await stand.jvm.ask('stop', 'witness')
  }
  await stand.kill()
  return capture(stand.root, OTHERS)
}

/** Three runs of the broker give each log three leader epochs. */
export async function writeDisks(stand: Stand): Promise<Written> {
  const { setup, root } = stand
  const work = new Workload(stand)
  const settings = readFileSync(stand.properties(1), 'utf8')
  // A clean stop should leave no files that only wait for their deletion, and a slow moment should not fence the broker.
  writeFileSync(stand.properties(1), `${settings}log.segment.delete.delay.ms=50\nbroker.session.timeout.ms=5000\n`)
  await format(stand)
  await stand.startOthers()
  const oldFolders: Image = new Map()
  for (const run of [1, 2, 3]) {
    await start(stand)
    if (run === 1) {
      for (const topic of ['orders', 'payments', 'trimmed', ...REBORN]) await work.create(topic)
      await work.create('compacted', ...COMPACTED)
      if (setup.isTiered) await work.create('tiered', ...TIERED)
      for (const topic of REBORN) await work.produce('plain', topic, 16)
    }
    await work.produce('plain', 'orders', 18)
    await work.produce('plain', 'trimmed', 16)
    await work.produce('plain', 'compacted', 20, run === 1 ? 4 : undefined)
    for (const how of ['commit', 'abort'] as const) await work.produce(how, 'payments', 6)
    if (setup.isTiered) await work.produce('plain', 'tiered', 30)
    if (run === 2) {
      await work.delete('trimmed', DELETED_BELOW)
      const disks = capture(root, 'node')
      for (const topic of REBORN) {
        const folder = [...disks.keys()].find((path) => basename(path) === `${topic}-0`)!
        for (const [path, entry] of capture(join(root, dirname(folder)), `${topic}-0`)) oldFolders.set(path, entry)
        await work.delete(topic)
        await work.create(topic)
      }
    }
    if (run > 1) await work.produce('plain', 'reborn', 10)
    if (run < 3) await stand.jvm.ask('stop', 'node')
    // Kafka would remove the folders of the deleted topics only 30 s after a start.
    const doomed = [...capture(root, 'node').keys()].filter((path) => path.endsWith('-delete'))
    for (const path of doomed) rmSync(join(root, path), { recursive: true })
  }
  const running = { own: await settled(stand, work), others: capture(root, OTHERS) }
  await stand.jvm.ask('stop', 'node')
  const clean = { own: capture(root, ...OWN), others: await restingOthers(stand) }
  writeFileSync(stand.properties(1), settings)
  restore(root, running.others, OTHERS)
  await stand.startOthers(true)
  const unclean = { own: running.own, others: await restingOthers(stand) }
  return { root, images: { clean, unclean }, ledger: work.ledger, oldFolders }
}

/** The same disks for a cluster in another folder. */
export function movedTo(root: string, written: Written): Written {
  for (const { own } of Object.values(written.images)) {
    const log = own.get(SERVER_LOG)!
    const bytes = Buffer.from(String(log.bytes).replaceAll(written.root, root))
    own.set(SERVER_LOG, { ...log, bytes, size: bytes.length })
  }
  return { ...written, root }
}
