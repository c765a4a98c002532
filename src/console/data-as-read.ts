import { emptyDraft } from '../assessment/plan/draft.js'
import type { Watcher } from '../kafka/cluster/watcher.js'
import type { Watch } from '../recovery/watch/watch.js'
import type { ConsoleData, Place } from './model/console-data.js'
import { withOffline } from './model/offline-history.js'
import { NOTHING_READ } from './model/saved-state.js'
import { SAVE_FIRST } from './model/saving-state.js'
import { withAlarmsOf } from './screens/recovery/alarm-actions.js'

/** Anyone who reads the cluster. */
export interface Readers {
  readonly watcher: Pick<Watcher, 'current'>
  readonly live: Pick<Watch, 'current'>
}

/** What a console knows when it opens. */
export function firstData(place: Place, { watcher, live }: Readers, now: Date): ConsoleData {
  return {
    place,
    now,
    watched: watcher.current(),
    ...live.current(),
    wipedKnownAt: null,
    offlineHistory: [],
    draft: null,
    firstReadAt: null,
    stepRun: null,
    numbers: null,
    saved: NOTHING_READ,
    alarmOpened: null,
    sent: [],
    ran: [],
    noted: null,
    notingProblem: null,
    recordTimes: new Map(),
    listsTimes: false,
    consumers: null,
    records: null,
    plan: null,
    saving: SAVE_FIRST,
    run: null,
    finished: null,
    earlier: null,
    openedRun: null,
    unfinished: [],
    restore: null,
  }
}

/** The data with what was read last. */
export function asRead(data: ConsoleData, { watcher, live }: Readers): ConsoleData {
  const { outage, steps, notices } = live.current()
  const watched = watcher.current()
  return {
    ...data,
    watched,
    outage,
    alarmOpened: outage === data.outage ? data.alarmOpened : withAlarmsOf(data.alarmOpened, outage),
    steps,
    notices,
    offlineHistory:
      outage === null || watched.snapshot === null
        ? data.offlineHistory
        : withOffline(data.offlineHistory, watched.snapshot.readAt, outage.partitions.length),
    draft: data.draft ?? (outage === null ? null : emptyDraft(outage.clusterId)),
    firstReadAt: data.firstReadAt ?? watched.snapshot?.readAt ?? null,
  }
}
