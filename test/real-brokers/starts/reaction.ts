import { lstatSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Consumed, type View, viewAt } from './consumer.js'
import { type Copies, copiesIn } from './copies.js'
import { capture, childrenOf, type Image } from './image.js'
import { REMOTE_TASK_MS } from './settings.js'
import { realDir, realLogDirs } from './setups.js'
import { type Outcome, OWN, type Stand } from './stand.js'

/** What the real broker did with a disk. All paths are those of the image. */
export interface Reaction {
  readonly start: Outcome
  readonly offlineDirs: readonly string[]
  readonly partitions: Readonly<Record<string, Consumed>>
  /** The folders that were there before the start, and that the broker now serves as a partition. */
  readonly loadedFolders: readonly string[]
  readonly copies: Copies
  readonly deletedRemoteSegments: number
  /** The first errors of server.log. */
  readonly errors: readonly string[]
}

/** A view counts once it has stayed the same for this long, and retention has run: no event says that it is final. ms */
const STEADY_MS = 250
/** The same for problems that a healthy broker also has while it takes up its partitions. ms */
const PATIENT_MS = 2_500
/** These are: an unknown partition, no leader, not the leader, and tiered storage that is not ready. */
const MAY_PASS = /^error (3|5|6|9|78)\b|^nothing/
const DEADLINE_MS = 15_000

function steadyMs({ setup }: Stand, { alive, offlineDirs, partitions }: View): number {
  const problems = Object.values(partitions).flatMap(({ problem }) => problem ?? [])
  if (!alive.includes(1) || Object.keys(partitions).length === 0) return PATIENT_MS
  const mayPass = problems.some((problem) => MAY_PASS.test(problem)) || (setup.isTiered && problems.length > 0)
  // An offline directory explains a partition without a leader, but not a leader that does not know it yet.
  if (mayPass && (offlineDirs.length === 0 || problems.includes('error 6'))) return PATIENT_MS
  // The leader has to get its turn at deleting remote segments.
  if (setup.isTiered) return 5 * REMOTE_TASK_MS
  return STEADY_MS
}

/** Null: the broker has exited after all. */
async function finalView(stand: Stand): Promise<View | null> {
  let [last, since] = ['', Date.now()]
  for (const deadline = Date.now() + DEADLINE_MS; ; await delay(20)) {
    await stand.jvm.ask('idle')
    if ((await stand.jvm.ask('state', 'node')) === 'exits') return null
    const view = await viewAt(stand.ports.broker).catch((error: Error) => error)
    if (view instanceof Error) {
      if (Date.now() > deadline) throw view
      continue
    }
    // Internal topics may grow all the time.
    const text = JSON.stringify(view, (key, value) => (key === 'count' ? undefined : value))
    if (text === last && (Date.now() - since >= steadyMs(stand, view) || Date.now() > deadline)) return view
    if (text !== last) [last, since] = [text, Date.now()]
  }
}

function errorsIn(log: string): string[] {
  // In ZooKeeper mode, each healthy start logs this error for each partition.
  const lines = log.split('\n').filter((line) => !line.includes('since the new leader -1 is unavailable'))
  const first = lines.findIndex((line) => /^\[.*?\] (ERROR|FATAL) /.test(line))
  const telling = lines
    .slice(Math.max(first, 0))
    .filter((line) => /^\[.*?\] ERROR |^(Caused by: )?[\w.$]+(Exception|Error)\b/.test(line))
  return [...new Set(telling.map((line) => line.replace(/^\[.*?\] /, '').slice(0, 300)))].slice(0, 4)
}

/** Starts the real broker on these files, reads all that it serves, and kills it. */
export async function reactionTo(stand: Stand, own: Image, others: Image): Promise<Reaction> {
  const { root, setup } = stand
  await stand.lay(own, others)
  const inode = (path: string) => lstatSync(join(root, path), { throwIfNoEntry: false })?.ino
  const foldersOf = (image: Image, dirs: readonly string[]) => dirs.flatMap((dir) => childrenOf(image, dir))
  const before = new Map(foldersOf(own, realLogDirs(setup)).map((path) => [inode(path), path]))
  const outcome = await stand.start()
  const view = outcome === 'starts' ? await finalView(stand) : null
  await stand.jvm.ask('idle')
  const after = capture(root, ...OWN)
  const offlineDirs = (view?.offlineDirs ?? []).map((dir) => realDir(setup, relative(root, dir)))
  const onlineDirs = view === null ? [] : realLogDirs(setup).filter((dir) => !offlineDirs.includes(dir))
  const served = foldersOf(after, onlineDirs).filter((path) => view?.partitions[basename(path)]?.isOnline)
  const reaction: Reaction = {
    start: outcome === 'starts' && view === null ? 'exits' : outcome,
    offlineDirs,
    partitions: view?.partitions ?? {},
    loadedFolders: served.flatMap((path) => before.get(inode(path)) ?? []),
    copies: copiesIn(after, onlineDirs),
    deletedRemoteSegments: childrenOf(own, 'remote').filter((path) => path.endsWith('.log') && !after.has(path)).length,
    errors: errorsIn(stand.serverLog().replaceAll(`${root}/`, '')),
  }
  await stand.kill()
  return reaction
}

/** The names of all records that consumers got. */
export function consumedIn({ partitions }: Reaction): Set<string> {
  return new Set(Object.values(partitions).flatMap(({ names }) => names))
}
