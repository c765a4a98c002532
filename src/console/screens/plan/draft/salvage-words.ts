import type { PlannedPartition } from '../../../../assessment/plan/plan.js'
import { readingDanger } from '../../../../kafka/cluster/failed-directories.js'
import type { ClusterSnapshot } from '../../../../kafka/cluster/snapshot.js'
import { count, offsetsText } from '../../../../lib/text/wording.js'
import {
  cutBrokers,
  cutsRecords,
  type ExpectedSalvage,
  expectedSalvage,
} from '../../../../salvage/take/expected-salvage.js'
import { cutText, notReadTexts, onlyOnDisksLines, willBeCutText } from '../../../../salvage/take/saving-words.js'
import { bytesText } from '../../../../views/layout/amounts.js'
import { type Span, span } from '../../../../views/layout/line.js'
import type { Sentence } from '../../../../views/layout/sentence.js'
import type { Place } from '../../../model/console-data.js'

/** The last that was worked out for these partitions, and of which dangers. */
const known = new WeakMap<
  readonly PlannedPartition[],
  { readonly dangers: string; readonly salvage: ExpectedSalvage }
>()

function expected(partitions: readonly PlannedPartition[], logDirs: ClusterSnapshot['logDirs']): ExpectedSalvage {
  const dangers = dangersIn(partitions, logDirs)
  const key = [...dangers.values()].join('\n')
  const last = known.get(partitions)
  if (last?.dangers === key) return last.salvage
  const salvage = expectedSalvage(partitions, dangers)
  known.set(partitions, { dangers: key, salvage })
  return salvage
}

/** By what was read last of the log directories: the salvage asks each broker again before it reads it. */
function dangersIn(
  partitions: readonly PlannedPartition[],
  logDirs: ClusterSnapshot['logDirs'],
): ReadonlyMap<number, string> {
  const dangers = new Map<number, string>()
  const failed = (logDirs ?? []).filter(({ state }) => state !== 'online')
  if (failed.length === 0) return dangers
  for (const broker of cutBrokers(partitions)) {
    const own = failed.filter((dir) => dir.broker === broker)
    const danger = readingDanger(broker, { kind: 'read', logDirs: own, topics: new Set() })
    if (danger !== null) dangers.set(broker, danger)
  }
  return dangers
}

/** For the plan's head: "saved first: 4,461 offsets, about 1.2 MiB"; null: nothing is cut. */
export function savingFact(
  partitions: readonly PlannedPartition[],
  saveFirst: boolean,
  logDirs: ClusterSnapshot['logDirs'],
): Span | null {
  if (!cutsRecords(partitions)) return null
  if (!saveFirst) return span('warning', 'cut records are NOT saved first (S)')
  const { offsets, bytes, notSaved } = expected(partitions, logDirs)
  if (notSaved === null) return `saved first (S): ${offsetsText(offsets)}${aboutText(bytes)}`
  const saved = Math.max(0, offsets - notSaved.offsets)
  return span('warning', `saved first (S): ${count(saved)} of ${offsetsText(offsets)}`)
}

/**
 * For the last words before an election: "4,461 offsets on broker 3 will be cut: saved first to DIR", and which brokers are not read for it; none where
 * nothing is cut.
 */
export function savingSentences(
  partitions: readonly PlannedPartition[],
  folder: string | null,
  logDirs: ClusterSnapshot['logDirs'],
): Sentence[] {
  const onDisks = onlyOnDisksLines(partitions).map((sentence): Sentence => ({ sentence, token: 'warning' }))
  return [...servedSentences(partitions, folder, logDirs), ...onDisks]
}

function servedSentences(
  partitions: readonly PlannedPartition[],
  folder: string | null,
  logDirs: ClusterSnapshot['logDirs'],
): Sentence[] {
  if (!cutsRecords(partitions)) return []
  const salvage = expected(partitions, logDirs)
  const text = willBeCutText(salvage, folder, 'S in the plan changes that')
  if (folder === null) return [{ sentence: `${text}.`, token: 'warning' }]
  if (salvage.notSaved === null) return [{ sentence: `${text}${aboutText(salvage.bytes)}.` }]
  const why = notReadTexts(salvage, () => 'you allow it in the question that follows')
  return [`${text}.`, ...why].map((sentence) => ({ sentence, token: 'warning' }))
}

/** "4,461 offsets on broker 3". */
export function cutOfPlan(partitions: readonly PlannedPartition[]): string {
  return cutText(expected(partitions, null))
}

function aboutText(bytes: number | null): string {
  return bytes === null ? '' : `, about ${bytesText(bytes)}`
}

/** The words of the commands that show a salvage, and that produce it again on this cluster. */
export function salvageCommands({ program, connectionOptions }: Place, folder: string) {
  return {
    show: [...program, 'salvage', 'show', folder],
    produce: [...program, 'salvage', 'produce', folder, ...connectionOptions],
  }
}
