import { useEffect } from 'react'
import type { Progress } from '../../../incident/record.js'
import { type Account, accountOf } from '../../../views/account.js'
import { accountSummary } from '../../../views/account-parts.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

/** Reads the account as `incident show` does: the incident record together with the reports of elections. */
export async function readAccount(
  control: ConsoleControl<ConsoleData>,
  { stepTools, recordPorts }: ConsoleServices,
): Promise<void> {
  const clusterId = control.data.steps.assessment?.view.snapshot.clusterId
  if (clusterId === undefined) return
  // The steps' own copy of the record lags behind a step that has just ended.
  const account = await stepTools.account(clusterId, await recordPorts.progress.load(clusterId))
  control.update((data) => ({ ...data, saved: { ...data.saved, account } }), 'now')
}

/** Keeps the account current while a screen shows its figures. Reports can be large, so only news reads them again. */
export function useAccount({ steps: { assessment }, finished }: ConsoleData, services: ConsoleServices): void {
  const progress = assessment?.incident.progress
  const totals = progress === undefined ? undefined : recorded(progress).totals
  const news = [
    progress?.id,
    progress?.timeline.length,
    totals?.cut,
    totals?.saved,
    totals?.produced,
    totals?.unknown,
    totals?.lostEntirely.map(({ isOffline }) => isOffline),
  ]
  // biome-ignore lint/correctness/useExhaustiveDependencies: the account is read again when its sources have news
  useEffect(() => {
    if (progress?.id != null) services.inBackground((control) => readAccount(control, services))
  }, [news.join(), finished])
}

/** The one source of every screen's totals. Until the reports are read it is the record alone. Null: nothing is read. */
export function shownAccount({ steps: { assessment }, saved }: ConsoleData): Account | null {
  if (assessment === null) return null
  const ofRecord = recorded(assessment.incident.progress)
  const read = saved.account?.account
  return read !== undefined && read.startedAt?.getTime() === ofRecord.startedAt?.getTime() ? read : ofRecord
}

/** What the incident has cost in records, and where that is unknown. */
export function verdictTexts(account: Account): string[] {
  return accountSummary({ ...account, folders: [] })
}

/** Every frame asks, and the record can name 10,000 partitions. */
const known = new WeakMap<Progress, Account>()

function recorded(progress: Progress): Account {
  const account = known.get(progress) ?? accountOf(progress)
  known.set(progress, account)
  return account
}
