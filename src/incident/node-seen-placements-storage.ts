import { nodeClusterStore, type StoredFormat } from '../lib/files/node-cluster-store.js'
import { NOTHING_SEEN, type SeenCluster, type SeenPlacementsStorage } from './seen-placements.js'
import { PLACEMENTS_FORMAT, seenPlacementsIn, seenPlacementsPieces } from './seen-placements-file.js'

const FORMAT: StoredFormat<SeenCluster> = {
  prefix: 'seen-placements-',
  version: { key: 'placementsVersion', newest: PLACEMENTS_FORMAT },
  nothing: NOTHING_SEEN,
  parse: (bytes) => inTurns(seenPlacementsIn(bytes), () => {}),
  async text(clusterId, seen) {
    const pieces: string[] = []
    await inTurns(seenPlacementsPieces(clusterId, seen), (piece) => pieces.push(piece))
    return pieces.join('')
  },
}

/** In a folder of this machine, one file for each cluster, for its owner alone (folder 0700, file 0600). */
export function nodeSeenPlacementsStorage(folder: string): SeenPlacementsStorage {
  return nodeClusterStore(folder, FORMAT)
}

/** Runs it to its end, a step in each turn of the event loop: keys and frames come in between. */
async function inTurns<Step, Result>(work: Generator<Step, Result>, take: (step: Step) => void): Promise<Result> {
  for (;;) {
    const step = work.next()
    if (step.done === true) return step.value
    take(step.value)
    await new Promise((resolve) => setImmediate(resolve))
  }
}
