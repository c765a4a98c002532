import { existsSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findingsIn } from '../../../src/salvage/produce/produce.js'
import { JOURNAL_NAME } from '../../../src/salvage/produce/produce-journal.js'
import { planProduce } from '../../../src/salvage/produce/produce-plan.js'
import { Incident } from './incident.js'
import { hurriedClock, LIMITS } from './played-topic.js'
import { CHOICE } from './producing.js'

/** The moment before a request of the replay, or after its answer. */
export interface Point {
  readonly index: number
  readonly request: string
  readonly isDone: boolean
  /** The number of Produce requests that have begun. */
  readonly sent: number
}

/** A replay of three batches into a compacted topic: `a=1 b=1`, `c=1 d` and `e=1 a=2`. */
export async function race() {
  const incident = new Incident({ isCompacted: true }).write('a=0 b=0 c=0 d=0 e=0').write('a=1 b=1 c=1 d e=1 a=2')
  const { topics } = incident
  topics.limits = { ...LIMITS, isCompacted: true, maxMessageBytes: 150 }
  const folder = await incident.save(incident.elect(1))
  const path = join(folder, JOURNAL_NAME)
  const journal = () => (existsSync(path) ? readFileSync(path, 'utf8') : '')

  /** Replays, and calls `at` at each point. If it returns 'kill', nothing more reaches the broker or the disk. */
  async function run(at: (point: Point) => unknown = () => {}) {
    let [index, sent] = [0, 0]
    let left: string | null = null
    topics.step = (request, isDone) => {
      if (request === 'produce' && !isDone) sent += 1
      if (left === null && at({ index: index++, request, isDone, sent }) === 'kill') left = journal()
      if (left !== null) throw new Error('killed')
    }
    const report = await incident.produce(folder).catch((error) => (left === null ? Promise.reject(error) : null))
    topics.step = () => {}
    if (left !== null) await writeFile(path, left)
    return { isKilled: left !== null, ...report?.partitions[0] }
  }

  /** The offsets that a later command reports as possibly overwritten. */
  async function unverified(): Promise<number[]> {
    const plan = await planProduce(topics, 'made-cluster', [folder], CHOICE, { clock: hurriedClock(topics.now) })
    return findingsIn(plan)
      .flatMap(({ code, ranges }) => (code === 'maybeOverwritten' ? ranges : []))
      .flatMap(({ from, to }) => Array.from({ length: to - from + 1 }, (_, index) => from + index))
  }

  return { incident, folder, path, journal, run, unverified }
}

export const isBefore = ({ request, isDone, sent }: Point, batch: number) =>
  request === 'produce' && !isDone && sent === batch
export const isAfter = ({ request, isDone, sent }: Point, batch: number) =>
  request === 'produce' && isDone && sent === batch
