import { monotonicTimers } from '../lib/clock.js'
import { Watch } from '../recovery/watch/watch.js'
import './app/react-mode.js'
import type { MethodChoice } from '../assessment/plan/election-method.js'
import { watchCluster } from '../kafka/cluster/watcher.js'
import { errorText } from '../lib/text/error-text.js'
import { nodeDraftStorage } from '../recovery/draft-store.js'
import { DirectoryWatch } from '../recovery/watch/watch-directories.js'
import { type ConsoleEnd, runConsole } from './app/run-console.js'
import { appActions } from './app-actions.js'
import { headerOf } from './console-header.js'
import { asRead, firstData } from './data-as-read.js'
import type { Terminal } from './engine/terminal/terminal.js'
import { type FarewellLine, farewellLines } from './farewell.js'
import { createLeaving, suspendRefusal } from './leaving.js'
import type { ConsoleData, Place } from './model/console-data.js'
import type { ConsoleServices } from './model/services.js'
import { createScreens, FIRST_SCREEN } from './screens/all.js'
import { everywhereActions } from './screens/everywhere.js'
import { createDraftKeeper } from './screens/plan/draft/draft-keeper.js'
import { followPlan } from './screens/plan/draft/follow.js'
import { createRuns } from './screens/plan/run/runs.js'
import { findLeftOrders } from './screens/restore/left-orders.js'

export interface OpenOptions {
  readonly terminal: Terminal
  readonly cluster: ConsoleServices['cluster']
  readonly place: Place
  readonly journals: ConsoleServices['journals']
  /** Folder of drafts that outlive the connection. */
  readonly draftFolder: string
  /** Folder of the reports. */
  readonly reportsFolder: string
  /** Folder of what is saved before elections. */
  readonly salvagesFolder: string
  readonly recordPorts: ConsoleServices['recordPorts']
  readonly stepTools: ConsoleServices['stepTools']
  readonly method: MethodChoice
  /** ms */
  readonly refreshMs: number
  readonly requestTimeoutMs: number
  readonly recoveryDurationMs: number
}

/** Everything is read again after this. ms */
const FULL_READ_MS = 30_000
/** Ages go on, and what is due is looked for. ms */
const CLOCK_MS = 1_000

/** How a console ended, with what is to be said on the normal screen. */
export type ConsoleResult = ConsoleEnd & { readonly farewell: readonly FarewellLine[] }

/** Opens the console on a cluster; resolves when it was left and nothing is in progress any more. Never rejects for what happens on the cluster. */
export async function openConsole(options: OpenOptions): Promise<ConsoleResult> {
  const { terminal, cluster, place, method, reportsFolder, requestTimeoutMs, recoveryDurationMs } = options
  const watcher = watchCluster(cluster, {
    refreshMs: options.refreshMs,
    fullReadMs: FULL_READ_MS,
    clock: monotonicTimers,
  })
  const { journals, recordPorts } = options
  const live: Watch = new Watch({
    cluster,
    watcher,
    ports: recordPorts,
    method,
    durationMs: recoveryDurationMs,
    requestTimeoutMs,
    rereadMs: FULL_READ_MS,
    timers: monotonicTimers,
    isBusy: () => runs.underWay !== null,
  })
  const runs = createRuns()
  const readers = { watcher, live }
  const drafts = nodeDraftStorage(options.draftFolder)
  const { salvagesFolder, stepTools } = options
  const services: ConsoleServices = {
    cluster,
    live,
    journals,
    readOnly: place.readOnly,
    requestTimeoutMs,
    recoveryDurationMs,
    reportsFolder,
    recordPorts,
    salvagesFolder,
    watcher,
    stepTools,
    drafts,
    method,
    runs,
    inBackground: (work) => void work(control).catch((error: unknown) => control.notice(errorText(error), 'danger')),
  }
  const leaving = createLeaving(runs)
  const keeper = createDraftKeeper(drafts)
  const running = runConsole<ConsoleData>({
    terminal,
    screens: createScreens(services),
    actions: [...everywhereActions(services), ...appActions(services, leaving)],
    first: FIRST_SCREEN,
    data: firstData(place, readers, new Date()),
    follow(data) {
      if (data.draft !== null) live.choose(data.draft)
      return followPlan(data)
    },
    header: headerOf,
    onQuit: leaving.quit,
    onSignal: leaving.onSignal,
    refuseSuspend: (data) => (runs.underWay === null ? null : suspendRefusal(data)),
  })
  const { control } = running
  let journalsDue = 0
  /** From the first read of the cluster on; other programs on this machine may be interrupted at any time, too. */
  const lookForJournals = () => {
    if (control.data.outage === null || runs.underWay !== null || performance.now() < journalsDue) return
    journalsDue = performance.now() + FULL_READ_MS
    const before = control.data.unfinished.length
    void findLeftOrders(control, services).then(() => {
      if (control.data.unfinished.length !== before) live.outdate()
    })
  }
  const changed = () => {
    // That all is read is what the operator waits for: it does not wait for the turn of data (10 s where the screen is spoken).
    const allRead = isComplete(live.current().outage) && !isComplete(control.data.outage)
    control.update(
      (data) => ({
        ...asRead(data, readers),
        noted: directories.recorded,
        notingProblem: directories.problem,
      }),
      allRead ? 'now' : 'soon',
    )
    keeper.tick(control)
    lookForJournals()
  }
  const directories: DirectoryWatch = new DirectoryWatch(
    { cluster, watcher, ports: recordPorts, timers: monotonicTimers },
    changed,
  )
  const stopWatching = watcher.subscribe(changed)
  const stopListening = live.subscribe(changed)
  const clock = setInterval(() => {
    control.update((data) => ({ ...data, now: new Date(), steps: live.current().steps }))
    keeper.tick(control)
    live.look()
    lookForJournals()
  }, CLOCK_MS)
  try {
    const end = await running.finished
    // However it ended: what is half done on the cluster is finished first, and restored.
    runs.stop()
    await runs.underWay
    keeper.tick(control)
    await keeper.settled()
    return { ...end, farewell: farewellLines(control.data, new Date()) }
  } finally {
    clearInterval(clock)
    stopListening()
    stopWatching()
    directories.stop()
    watcher.stop()
    await Promise.all([live.stop(), directories.underWay])
  }
}

function isComplete(outage: ConsoleData['outage']): boolean {
  return outage !== null && outage.notRead === 0
}
