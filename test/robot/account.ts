import { isDeepStrictEqual } from 'node:util'
import {
  contradictedFigures,
  type Named,
  type PrintedRow,
  type PrintedSummary,
  printedFigures,
  readPrintedSummary,
} from '../views/printed-summary.js'
import type { Ending, Failure } from './program.js'

/** The printed summary with its table. */
export type Account = PrintedSummary & {
  readonly rows: readonly PrintedRow[]
  /** The offsets of `notReplayed` that lay below a leader's log start. They are not truncated, so no row has them. */
  readonly leftBehind: number
}

/** A colleague who finds nothing to do has no incident, and so is told of no loss. */
const NO_INCIDENT = readPrintedSummary(`No step is left.\n${printedFigures()}\nReplayed: 0 records.`)!

export function accountOf({ shown }: Ending): Account {
  const summary = readPrintedSummary(shown) ?? NO_INCIDENT
  const leftBehind = [...shown.matchAll(/^Left behind +(\d+) offset/gm)].reduce(
    (sum, [, some]) => sum + Number(some),
    0,
  )
  return { ...summary, rows: summary.rows ?? [], leftBehind }
}

/** `recover` prints no table, so its figures are true if they are those of `incident show`. */
export function differencesOfRecover({ printed }: Ending, account: Account): Failure[] {
  const { rows: _, ...figures } = readPrintedSummary(printed) ?? NO_INCIDENT
  return differences('summary: recover and incident show differ', figures, account)
}

/** The oracle compares each row with the truth. The statements above the table are true if they follow from the rows. */
export function differencesFromRows(account: Account): Failure[] {
  const { rows, notSaved, notSavedYet, givenUp, notReplayed, needless, leftBehind } = account
  const sum = (of: (row: PrintedRow) => number): number => rows.reduce((total, row) => total + of(row), 0)
  const totals = {
    truncated: sum((row) => row.truncated),
    truncatedPartitions: sum((row) => Number(row.truncated > 0)),
    saved: sum((row) => row.saved),
    replayed: sum((row) => row.replayed),
    isExact: rows.every((row) => row.isExact),
  }
  const isAmong = ({ names }: Named, is: (row: PrintedRow) => boolean): boolean =>
    names.every((name) => rows.some((row) => row.name === name && is(row)))
  const isAll = (named: Named, is: (row: PrintedRow) => boolean): boolean =>
    isAmong(named, is) && named.count === rows.filter(is).length
  const fates = [notSaved, notSavedYet, givenUp]
  const withFate = fates.reduce((total, { offsets }) => total + offsets, 0)
  const holds = {
    lostEntirely: isAll(account.lostEntirely, (row) => row.isLostEntirely),
    unknown: isAll(account.unknown, (row) => row.isUnknown && !row.isLostEntirely),
    // The statement of an unknown or total loss can stand for the unsaved offsets of its partition.
    unsaved:
      fates.every((fate) => isAmong(fate, (row) => row.truncated > row.saved)) &&
      withFate >= sum((row) => (row.isExact ? row.truncated - row.saved : 0)) &&
      withFate <= totals.truncated - totals.saved,
    notReplayed: notReplayed.offsets - leftBehind + needless === sum((row) => Math.max(0, row.saved - row.replayed)),
  }
  const kind = 'summary: a total differs from the table'
  const broken = Object.entries(holds).flatMap(([detail, isTrue]) => (isTrue ? [] : { kind, detail }))
  return [
    ...differences(kind, totals, account),
    ...broken,
    ...contradictedFigures(account).map((detail) => ({ kind, detail })),
  ]
}

function differences(kind: string, figures: Partial<Account>, account: Account): Failure[] {
  return (Object.keys(figures) as (keyof Account)[])
    .filter((key) => !isDeepStrictEqual(figures[key], account[key]))
    .map((key) => ({ kind, detail: `${key} is ${JSON.stringify(figures[key])} and ${JSON.stringify(account[key])}` }))
}
