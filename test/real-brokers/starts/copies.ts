import { namesIn } from './batches.js'
import { type Image, isWithin } from './image.js'

/** By the name of a record, the best place in which an intact copy lies. */
export type Copies = Readonly<Record<string, 'plain' | 'hidden'>>

const DOOMED = /-delete\/|\.deleted$/
const HIDDEN = /-stray\/|-delete\/|\.deleted$/

/** @param running the directories of a running broker, which deletes within a minute what it has marked there */
export function copiesIn(image: Image, running: readonly string[] = []): Copies {
  const copies: Record<string, 'plain' | 'hidden'> = {}
  for (const [path, { bytes }] of image) {
    if (DOOMED.test(path) && running.some((dir) => isWithin(path, dir))) continue
    const place = HIDDEN.test(path) && !isAside(path) ? 'hidden' : 'plain'
    for (const name of namesIn(bytes)) if (copies[name] !== 'plain') copies[name] = place
  }
  return copies
}

/** Whether a path is in a folder that takes what remedies move out. */
export function isAside(path: string): boolean {
  return /\.aside(\/|$)/.test(path)
}
