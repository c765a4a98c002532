import { basename } from 'node:path'
import type { Case, Cut } from './cases.js'
import { isAside } from './copies.js'
import type { CuttingPrefix } from './cutting-prefix.js'
import { capture, differences, filtered, type Image, restore, withBytes } from './image.js'
import type { Operator } from './program.js'
import { OWN, SERVER_LOG, type Stand } from './stand.js'
import { some, type Violation } from './violations.js'

/** The part of an image that Kafka's start depends on. */
export function disksOf(image: Image): Image {
  return filtered(image, (path) => path !== SERVER_LOG && !isAside(path))
}

/** Two runs of one remedy may write another directory id, and another date in a comment. */
function withoutChance(image: Image): Image {
  const plain = disksOf(image)
  for (const [path, entry] of plain) {
    if (basename(path) !== 'meta.properties') continue
    plain.set(path, withBytes(entry, Buffer.from(String(entry.bytes).replace(/^(#|directory\.id=).*\n/gm, ''))))
  }
  return plain
}

function violationOf(what: string, changes: readonly string[], said: readonly string[]): Violation[] {
  return changes.length === 0 ? [] : [{ code: 'V4', text: [`${what}: ${some(changes)}`, ...said].join('; ') }]
}

/** Undoes the operator's remedies, which has to bring back the damaged disks. */
export async function previewUndo(
  stand: Stand,
  operator: Operator,
  damaged: Image,
  what = 'after the undo',
): Promise<Violation[]> {
  const problems = await operator.undo()
  return violationOf(what, differences(disksOf(damaged), disksOf(capture(stand.root, ...OWN))), problems)
}

/** A run of the remedies that nothing interrupted. */
interface WholeRun {
  readonly accepted: readonly string[]
  readonly remedied: Image
  /** The number of its commands that changed a disk. */
  readonly commands: number
}

/** Runs the remedies again and cuts them. An undo then has to restore the disks, or a rerun has to end as the whole run did. */
export async function checkCut(
  stand: Stand,
  operator: Operator,
  prefix: CuttingPrefix,
  { damaged }: Case,
  { share, signal, next }: Cut,
  { accepted, remedied, commands }: WholeRun,
): Promise<Violation[]> {
  restore(stand.root, damaged, ...OWN)
  operator.forget()
  prefix.plan(Math.floor(share * commands), signal)
  await operator.recover(accepted)
  const missed = (await prefix.missedCommand())?.replaceAll(`${stand.root}/`, '')
  if (missed === undefined) return [{ code: 'harness', text: 'the second run of the remedies had fewer commands' }]
  const what = `after SIG${signal} before "${missed}"`
  // Before the journal is written, there is no folder to undo.
  if (next === 'undo' && operator.remedyFolders().length > 0)
    return previewUndo(stand, operator, damaged, `${what} and an undo`)
  const { steps } = await operator.recover(accepted)
  const changes = differences(withoutChance(remedied), withoutChance(capture(stand.root, ...OWN)))
  return violationOf(`${what} and a rerun, compared with a whole run`, changes, steps.slice(-1))
}
