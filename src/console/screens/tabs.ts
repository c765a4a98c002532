import type { RecoveryReport } from '../../election/apply/outcome.js'
import { type Broker, partitionName } from '../../kafka/cluster/snapshot.js'
import { wholeNumber } from '../../views/layout/amounts.js'
import type { ConsoleData } from '../model/console-data.js'
import { planToElect } from '../model/opened-plan.js'
import { left } from '../model/run-progress.js'
import { dirRows, failedDirRows } from './cluster/log-dirs-screen.js'

/** The top-level views, by digit. */
export const TABS: readonly {
  readonly screen: string
  readonly digit: number
  readonly short?: string
  label(data: ConsoleData): string
}[] = [
  { screen: 'recovery', digit: 0, label: () => 'Recovery' },
  {
    screen: 'partitions',
    digit: 1,
    label: ({ outage }) => counted('Partitions', outage?.partitions.length),
  },
  {
    screen: 'log-dirs',
    digit: 2,
    label: (data) => logDirsLabel(data),
  },
  {
    screen: 'brokers',
    digit: 3,
    // What was last known is no number of now.
    label: ({ watched }) => (watched.failure === null ? brokersLabel(watched.snapshot?.brokers) : 'Brokers ?'),
  },
  {
    screen: 'plan',
    digit: 4,
    label: (data) => `Plan ${wholeNumber(stillToElect(data))}`,
  },
  { screen: 'activity', digit: 5, short: 'Act.', label: () => 'Activity' },
  { screen: 'saved', digit: 6, short: 'Saved', label: () => 'Saved records' },
]

/** Of the plan on the screen, what is still to be elected: as a run goes on, and after it before the cluster was read again. */
function stillToElect({ plan, run, finished, watched }: ConsoleData): number {
  if (run != null) return left(run)
  if (plan?.now == null) return 0
  const { partitions } = planToElect(plan.now)
  const readBefore = finished !== null && (watched.snapshot?.readAt ?? finished.endedAt) <= finished.endedAt
  if (finished?.plan.planId !== plan.planId || !readBefore) return partitions.length
  const led = ledAfter(finished.report)
  return partitions.filter((one) => !led.has(partitionName(one))).length
}

/** Once for each report: every frame asks. */
const led = new WeakMap<RecoveryReport, ReadonlySet<string>>()

/** Names of the partitions that have a leader by this report. */
function ledAfter(report: RecoveryReport): ReadonlySet<string> {
  const known = led.get(report)
  if (known !== undefined) return known
  const names = report.outcome.filter(({ result }) => result === 'elected' || result === 'alreadyHasLeader')
  const set = new Set(names.map(partitionName))
  led.set(report, set)
  return set
}

/** Counts the failed ones. `+ ?`: a broker that answers did not report its directories. */
function logDirsLabel(data: ConsoleData): string {
  const { snapshot } = data.watched
  if (snapshot === null || snapshot.logDirs === null) return 'Log dirs'
  const failed = failedDirRows(data)
  const untold = dirRows(data).some(({ standing }) => standing === 'untold')
  return `${counted('Log dirs', failed.length)}${untold ? ' + ?' : ''}`
}

/** "Brokers 2 down"; "Brokers 2 down, 1 fenced": the same numbers as in the line above. */
function brokersLabel(brokers: readonly Broker[] | undefined): string {
  if (brokers === undefined) return 'Brokers'
  const down = brokers.filter(({ state }) => state === 'down').length
  const fenced = brokers.filter(({ state }) => state === 'fenced').length
  const unreachable = brokers.filter(({ state }) => state === 'unreachable').length
  const parts = [
    ...(unreachable > 0 ? [`${wholeNumber(unreachable)} unreachable`] : []),
    ...(down > 0 || fenced + unreachable === 0 ? [`${wholeNumber(down)} down`] : []),
    ...(fenced > 0 ? [`${wholeNumber(fenced)} fenced`] : []),
  ]
  return `Brokers ${parts.join(', ')}`
}

/** Nothing behind the name while the number is not known. */
function counted(name: string, number: number | undefined): string {
  return number === undefined ? name : `${name} ${wholeNumber(number)}`
}

/** Views that belong to a top-level one. */
const BELONGS: Readonly<Record<string, string>> = {
  planned: 'plan',
  report: 'plan',
  earlier: 'plan',
  group: 'partitions',
  topics: 'partitions',
  led: 'partitions',
  'led-topics': 'partitions',
  'saved-partitions': 'saved',
  'saved-records': 'saved',
  dir: 'log-dirs',
  repair: 'log-dirs',
  'repair-text': 'log-dirs',
  'repair-gate': 'log-dirs',
  'repair-return': 'log-dirs',
  'repair-command': 'log-dirs',
}

/** The top-level view that is shown as active. */
export function tabOf(screen: string): string {
  return BELONGS[screen] ?? screen
}
