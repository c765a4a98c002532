import { summedLoss } from '../assessment/plan/loss-summary.js'
import { countsInWords } from '../election/apply/report.js'
import { findPartition } from '../kafka/cluster/partition-map.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted, lossText } from '../lib/text/wording.js'
import { salvageTotals, savedText } from '../salvage/report.js'
import { ageText, clockText } from '../views/layout/amounts.js'
import type { ConsoleData } from './model/console-data.js'

import { evidenceTime, isAsInFile, planToElect } from './model/opened-plan.js'
import { electWords } from './screens/plan/draft/export-plan.js'

/** A sentence; or the words of a command, to be copied as it stands: on one line, or continued with a backslash. */
export type FarewellLine = string | { readonly command: readonly string[] }

/** What is left on the normal screen: where things stand, and how to go on. Without escape sequences; names are not escaped here. */
export function farewellLines(data: ConsoleData, now: Date): FarewellLine[] {
  const { place } = data
  const { snapshot } = data.watched
  if (snapshot === null) return [`${place.name}: closed before the cluster was read`]
  const simulated = snapshot.simulated ? 'SIMULATED ' : ''
  return [
    `${simulated}${place.name} (${snapshot.clusterId}): ${count(offlineNow(data))} of ${counted(snapshot.partitions.length, 'partition')} offline${lastKnown(data)}`,
    ...reportLines(data),
    ...salvageLines(data),
    ...planLines(data, now),
    ...choiceLines(data),
  ]
}

function choiceLines({ draft, outage, place }: ConsoleData): string[] {
  const kept = [...(draft?.entries.values() ?? [])].filter(
    (entry) => entry.choice.kind !== 'accepted' && findPartition(outage?.partitions ?? [], entry) !== undefined,
  )
  if (kept.length === 0 || !place.filesKept) return []
  return [`Your choices for ${counted(kept.length, 'partition')} are kept: recover and the next console follow them.`]
}

/** The connection is lost: what stands here may have changed since. */
function lastKnown({ watched: { failure, snapshot } }: ConsoleData): string {
  return failure === null || snapshot === null
    ? ''
    : ` at ${clockText(snapshot.readAt)}; the connection was lost after that`
}

/** What was read last may be older than the last report: a console that is left right after a run does not read all again first. */
function offlineNow({ watched, finished }: ConsoleData): number {
  const offline = (watched.snapshot?.partitions ?? []).filter(({ leader }) => leader === null)
  if (finished === null || watched.snapshot === null || watched.snapshot.readAt > finished.endedAt)
    return offline.length
  const led = new Set(finished.report.outcome.filter(({ leader }) => leader !== null).map(partitionName))
  return offline.filter((one) => !led.has(partitionName(one))).length
}

function reportLines({ finished, place }: ConsoleData): FarewellLine[] {
  if (finished === null) return []
  const { report, saved } = finished
  const counts = countsInWords(report.summary, count)
  const where =
    saved === null || !place.filesKept
      ? ''
      : 'path' in saved
        ? `; report ${saved.path}`
        : `; its report is not saved: ${saved.problem}`
  return [
    `last recovery: ${counts.join(', ') || 'nothing to do'}${where}`,
    ...(report.openJournal === null
      ? []
      : [
          `Some assignments may not be as before (${report.openJournal}).`,
          'Restore them with:',
          { command: [...place.program, 'restore', ...place.connectionOptions] },
        ]),
  ]
}

/** What was saved last, before an election or without one. */
function salvageLines({ finished, saving, place }: ConsoleData): FarewellLine[] {
  if (!place.filesKept) return []
  return [finished?.salvage ?? null, saving.alone].flatMap((salvage): FarewellLine[] => {
    if (salvage === null) return []
    const totals = salvageTotals(salvage)
    if (totals.records === 0) return []
    return [
      `salvage: ${savedText(totals)}`,
      'Look at it with:',
      { command: [...place.program, 'salvage', 'show', salvage.folder] },
    ]
  })
}

/** A plan that was looked at and is still to be applied. */
function planLines(data: ConsoleData, now: Date): FarewellLine[] {
  const { plan, place, finished, outage } = data
  if (plan?.now == null || finished?.plan.planId === plan.planId) return []
  const toElect = planToElect(plan.now)
  const oldest = evidenceTime(toElect, outage)
  if (oldest === null) return []
  const { partitions, skipped } = toElect
  const age = ageText(now.getTime() - oldest.getTime())
  const counts = `plan ${plan.planId}: elects ${counted(partitions.length, 'partition')}, truncates at least ${lossText(summedLoss(partitions))} offsets, leaves out ${count(skipped.length)}; logs read ${age}`
  if (plan.file === null) return [`${counts}; not saved, so it is lost when this console closes`]
  const { path } = plan.file
  if (!isAsInFile(plan))
    return [`${counts}; changed since it was saved in ${path}: that is lost when this console closes`]
  const line = `${counts}; file ${path}`
  // The cluster of a demo has ended.
  return place.filesKept ? [line, 'Apply it with:', { command: electWords(data, path) }] : [line]
}
