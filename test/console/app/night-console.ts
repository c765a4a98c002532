import type { MethodChoice } from '../../../src/assessment/plan/election-method.js'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import { stepToolsFor } from '../../../src/cli/commands/console.js'
import type { Connected } from '../../../src/cli/tasks/connected.js'
import { inspectCommandOf } from '../../../src/cli/tasks/session.js'
import { type RunningConsole, runConsole } from '../../../src/console/app/run-console.js'
import type { ActionContext, AppView } from '../../../src/console/app/screen.js'
import { appActions } from '../../../src/console/app-actions.js'
import { lookFor } from '../../../src/console/components/look.js'
import { headerOf } from '../../../src/console/console-header.js'
import { asRead, firstData } from '../../../src/console/data-as-read.js'
import { createKeyDecoder } from '../../../src/console/engine/keys/decode.js'
import { createRegistry, type HintedAction } from '../../../src/console/engine/keys/registry.js'
import type { ScreenOutput } from '../../../src/console/engine/terminal/screen-output.js'
import type { Terminal, TerminalHandlers } from '../../../src/console/engine/terminal/terminal.js'
import { createLeaving } from '../../../src/console/leaving.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import type { ConsoleServices, Runs } from '../../../src/console/model/services.js'
import { createScreens } from '../../../src/console/screens/all.js'
import { everywhereActions } from '../../../src/console/screens/everywhere.js'
import { followPlan } from '../../../src/console/screens/plan/draft/follow.js'
import type { ListRows } from '../../../src/console/state/rows.js'
import { askingIn, listOf, topView } from '../../../src/console/state/ui-state.js'
import type { Broker } from '../../../src/kafka/cluster/snapshot.js'
import { settled, type WatchedNight } from '../../recovery/watch/watched-night.js'
import { memoryPorts } from '../steps-on.js'

const SIZE = { columns: 80, rows: 24 }

interface NightOptions {
  readonly method?: MethodChoice
  readonly size?: typeof SIZE
  readonly repairCommands?: Connected['repairCommands']
}

/** The real console, without a process and a pty: keys go in as bytes, what was read comes when the test says so, and what it would carry out is kept. */
export class NightConsole {
  /** The elections that were confirmed. Each is stopped before it reads or writes. */
  readonly orders: { readonly plan: Plan; readonly salvageFolder: string | null }[] = []
  readonly ports = memoryPorts()
  readonly #night: WatchedNight
  readonly #console: RunningConsole<ConsoleData>
  readonly #live
  readonly #size
  readonly #screens
  readonly #stop: () => void
  #handlers: TerminalHandlers | null = null
  readonly #decoder = createKeyDecoder()

  constructor(night: WatchedNight, { method = 'auto', repairCommands = null, size = SIZE }: NightOptions = {}) {
    this.#size = size
    const profile = { readOnly: false, repairCommands } as Connected
    Object.assign(this.ports, { canInspect: (broker: Broker) => inspectCommandOf(profile, broker) !== null })
    this.#night = night
    const live = night.watch({ method, ports: this.ports })
    this.#live = live
    const readers = { watcher: night.watcher, live }
    const target = { broker: 1, address: '127.0.0.1:9092', forwards: true, alterVersion: 1, electVersion: 2 }
    const runs: Runs = {
      underWay: null,
      isBusy: () => false,
      hold: async (control, work, stop) => {
        const ended = work(() => {})
        // The run is put on the screen in the same turn.
        await Promise.resolve()
        const { run } = control.data
        if (run !== null) {
          this.orders.push({ plan: run.plan, salvageFolder: run.salvage?.folder ?? null })
          stop?.abort()
        }
        return ended
      },
      stop: () => false,
    }
    const services = {
      cluster: { ...night.cluster, writingTarget: async () => target },
      watcher: night.watcher,
      live,
      recordPorts: this.ports,
      stepTools: stepToolsFor(profile, {
        salvages: '',
        salvageIndex: '',
        reports: '',
      }),
      runs,
      inBackground: () => {},
      journals: { storage: { list: async () => [] }, processes: {} },
      salvagesFolder: '/nowhere/salvages',
      readOnly: false,
      method,
      requestTimeoutMs: 30_000,
      recoveryDurationMs: 5_000,
    } as unknown as ConsoleServices
    this.#screens = new Map(createScreens(services).map((screen) => [screen.id, screen]))
    this.#console = runConsole<ConsoleData>({
      terminal: this.#terminal(),
      screens: [...this.#screens.values()],
      actions: [...everywhereActions(services), ...appActions(services, createLeaving(runs))],
      first: 'partitions',
      data: firstData(
        {
          name: 'night',
          savedAs: null,
          readOnly: false,
          colour: null,
          program: [],
          connectionOptions: [],
          filesKept: true,
          lesson: null,
          repairCommands,
        },
        readers,
        night.clock.now(),
      ),
      follow(data) {
        if (data.draft !== null) live.choose(data.draft)
        return followPlan(data)
      },
      header: headerOf,
    })
    const { control } = this.#console
    const changed = () => control.update((data) => asRead(data, readers))
    const stops = [night.watcher.subscribe(changed), live.subscribe(changed)]
    this.#stop = () => {
      for (const stop of stops) stop()
      void live.stop()
    }
  }

  get data(): ConsoleData {
    return this.#console.control.data
  }

  get control() {
    return this.#console.control
  }

  get ui() {
    return this.#console.control.ui
  }

  get screen(): string {
    return topView(this.ui).screen
  }

  get list() {
    return listOf(this.ui)
  }

  /** The rows of the view that is shown, as the list keys see them. */
  get rows(): ListRows | null {
    return this.#screens.get(this.screen)?.rows?.(this.view) ?? null
  }

  /** What the screen is a function of. */
  get view(): AppView<ConsoleData> {
    const look = lookFor(this.#profile)
    return { data: this.data, ui: this.ui, view: topView(this.ui), list: this.list, body: this.#size, look }
  }

  get keys(): string[] {
    const { rows } = this
    return rows === null ? [] : Array.from({ length: rows.length }, (_, index) => rows.keyAt(index))
  }

  /** Short words of what the screen that is shown offers to do now. */
  get hints(): string[] {
    return this.hinted.map(({ hint }) => hint)
  }

  /** What the screen that is shown offers to do now, with the keys. */
  get hinted(): readonly HintedAction<ActionContext<ConsoleData>>[] {
    const screen = this.#screens.get(this.screen)
    if (screen === undefined) return []
    const context = { ...this.view, screen, row: this.list.cursor, control: this.#console.control }
    return createRegistry<ActionContext<ConsoleData>>(screen.actions ?? []).hints([screen.id], context)
  }

  /** Sends keys, as a terminal does, and lets what follows from them happen: a question is there, and armed. */
  async press(keys: string): Promise<void> {
    // A lone escape character is one key here.
    this.#handlers?.onInput([...this.#decoder.push(Buffer.from(keys)), ...this.#decoder.flush()])
    await settled(() => false)
    const armed = () => askingIn(this.ui)?.armed ?? true
    // The gate waits for frames, and these for turns of the event loop.
    for (let turn = 0; turn < 500 && !armed(); turn += 1) await new Promise((resolve) => setTimeout(resolve, 1))
    if (!armed()) throw new Error('the question was never armed')
  }

  /** The text that the question on the screen wants typed; null: none is. */
  get wanted(): string | null {
    const { overlay } = this.ui
    return overlay?.kind === 'question' ? overlay.question.expected : null
  }

  /** The cluster as the night has it now is read, and what follows from it is there. */
  async read(): Promise<void> {
    this.#night.show(true)
    this.#live.look()
    await settled(() => false)
  }

  async close(): Promise<void> {
    this.#stop()
    this.#console.control.quit(0)
    await this.#console.finished
  }

  readonly #profile = { colours: false, attributes: false, unicode: true, addressable: true, screenReader: false }

  #terminal(): Terminal {
    const output: ScreenOutput = {
      idle: true,
      bytes: 0,
      muted: false,
      write: () => {},
      onIdle: null,
      onGone: null,
      finish: () => {},
      close: () => {},
    }
    return {
      profile: this.#profile,
      size: this.#size,
      output,
      enter: (handlers) => {
        this.#handlers = handlers
      },
      leave: () => {},
      suspend: () => {},
      outside: (work) => work(),
    }
  }
}
