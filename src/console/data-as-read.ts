import { emptyDraft } from '../assessment/drafts/draft.js'
import type { Watcher } from '../kafka/cluster/watcher.js'
import type { LiveDiagnosis } from '../recovery/use-cases/live-diagnosis.js'
import type { ConsoleData, Place } from './model/console-data.js'
import { withOffline } from './model/offline-history.js'
import { NOTHING_READ } from './model/saved-state.js'
import { SAVE_FIRST } from './model/saving-state.js'
import type { LiveSteps } from './model/services.js'
import { followPlan } from './screens/plan/draft/follow.js'
import { followWaiting } from './screens/plan/draft/waiting.js'
import { withAlarmsOf } from './screens/recovery/alarm-actions.js'

/** Anyone who reads the cluster. */
export interface Readers {
  readonly watcher: Pick<Watcher, 'current'>
  readonly live: Pick<LiveDiagnosis, 'current' | 'notices'>
  readonly steps: Pick<LiveSteps, 'current'>
}

/** What a console knows when it opens. */
export function firstData(place: Place, { watcher, live, steps }: Readers, now: Date): ConsoleData {
  return {
    place,
    now,
    watched: watcher.current(),
    diagnosis: live.current(),
    notices: live.notices(),
    wipedKnownAt: null,
    offlineHistory: [],
    draft: null,
    firstReadAt: null,
    steps: steps.current(),
    stepRun: null,
    saved: NOTHING_READ,
    alarmOpened: null,
    sent: [],
    requestsSent: 0,
    stepsSent: 0,
    ran: [],
    repairs: new Map(),
    command: null,
    noted: null,
    notingProblem: null,
    recordTimes: new Map(),
    listsTimes: false,
    consumers: null,
    waiting: null,
    records: null,
    rehearsal: null,
    whatIf: null,
    earlierDraft: null,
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

/** The data with its plan and its countdown as they follow from diagnosis and choices: part of every change of it. */
export function followed(data: ConsoleData): ConsoleData {
  return followWaiting(followPlan(data))
}

/** The data with what was read last. */
export function asRead(data: ConsoleData, { watcher, live, steps }: Readers): ConsoleData {
  const diagnosis = live.current()
  const watched = watcher.current()
  return {
    ...data,
    watched,
    diagnosis,
    alarmOpened: diagnosis === data.diagnosis ? data.alarmOpened : withAlarmsOf(data.alarmOpened, diagnosis),
    steps: steps.current(),
    notices: live.notices(),
    offlineHistory:
      diagnosis === null || watched.snapshot === null
        ? data.offlineHistory
        : withOffline(data.offlineHistory, watched.snapshot.readAt, diagnosis.overview.offline),
    draft: data.draft ?? (diagnosis === null ? null : emptyDraft(diagnosis.clusterId)),
    firstReadAt: data.firstReadAt ?? watched.snapshot?.readAt ?? null,
  }
}
