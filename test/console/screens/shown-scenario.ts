import { Box, renderToString } from 'ink'
import { Children, createElement, Fragment, isValidElement, type ReactElement, type ReactNode } from 'react'
import { layoutOf } from '../../../src/console/app/layout.js'
import { Root } from '../../../src/console/app/root.js'
import type { ActionContext, ConsoleControl } from '../../../src/console/app/screen.js'
import { Lines } from '../../../src/console/components/lines.js'
import { type Look, LookProvider, lookFor } from '../../../src/console/components/look.js'
import { type PanelProps, Panels, panelRows } from '../../../src/console/components/panel.js'
import { headerOf } from '../../../src/console/console-header.js'
import { asRead, firstData } from '../../../src/console/data-as-read.js'
import { type Action, createRegistry } from '../../../src/console/engine/keys/registry.js'
import type { Size } from '../../../src/console/engine/terminal/terminal.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import type { ConsoleServices } from '../../../src/console/model/services.js'
import { createScreens } from '../../../src/console/screens/all.js'
import { type ListState, settle } from '../../../src/console/state/list-state.js'
import { createStore } from '../../../src/console/state/store.js'
import { listOf, newUi, openView, type UiState, type ViewEntry, withList } from '../../../src/console/state/ui-state.js'
import type { RememberedFactsStore } from '../../../src/incident/detectors/remembered.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { SessionOptions } from '../../../src/kafka/cluster/session.js'
import { watchCluster } from '../../../src/kafka/cluster/watcher.js'
import { connectWithControllers } from '../../../src/kafka/cluster/with-controllers/connect.js'
import { readServerList } from '../../../src/kafka/config/bootstrap-servers.js'
import { monotonicTimers } from '../../../src/lib/clock.js'
import type { Scenario, ScenarioEvent } from '../../../src/simulator/scenario/scenario-schema.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { type Line, plainText } from '../../../src/views/layout/line.js'
import { memoryPorts, watchedUntil, watchOn } from '../steps-on.js'

/**
 * What a console on this scenario knows once every log was read, or is known not to be readable. Nothing goes on running. Its events are left out;
 * `before`: what happens before it is read. `memory`: what was seen of it in earlier runs.
 */
export async function dataOf(
  { events: _, ...scenario }: Scenario,
  before: readonly ScenarioEvent[] = [],
  memory?: RememberedFactsStore,
): Promise<ConsoleData> {
  const simulator = await startSimulator(scenario)
  try {
    for (const event of before) await simulator.apply(event)
    const at = (servers: string | null): SessionOptions => ({
      bootstrapServers: readServerList(servers ?? '').endpoints.slice(0, 1),
      endpoints: new Map(),
      transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
      requestTimeoutMs: 5_000,
      replicaLogInfoApiKey: 93,
    })
    // Where nothing runs, the screens first have partitions to judge once the voters run as controllers.
    const isBlackout = simulator.bootstrapServers === '' && scenario.bootstrapController !== true
    for (const id of isBlackout ? scenario.quorum!.voters! : []) await simulator.apply({ controllerOnly: id })
    const cluster = await (scenario.bootstrapController === true || isBlackout
      ? connectWithControllers(at(simulator.bootstrapServers), at(simulator.bootstrapControllers))
      : connectCluster(at(simulator.bootstrapServers)))
    const watcher = watchCluster(cluster, { refreshMs: 60_000, fullReadMs: 60_000, clock: monotonicTimers })
    const live = watchOn({ cluster, watcher, ports: memoryPorts(memory) })
    try {
      await watchedUntil(live)
      const place = {
        name: 'prod-eu',
        savedAs: null,
        readOnly: false,
        colour: null,
        program: ['kafka-recovery'],
        connectionOptions: [],
        filesKept: true,
        lesson: scenario.teaches ?? null,
        repairCommands: null,
      }
      const readers = { watcher, live }
      const now = new Date(watcher.current().snapshot!.readAt.getTime() + 12_000)
      return asRead(firstData(place, readers, now), readers)
    } finally {
      await live.stop()
      watcher.stop()
      await cluster.close()
    }
  } finally {
    await simulator.stop()
  }
}

/** A screen's lines, before anything is cut. */
export interface Frame {
  readonly header: readonly string[]
  readonly body: readonly string[]
  readonly bottom: readonly string[]
  readonly lines: readonly Line[]
  readonly text: string
}

/** Panels without their borders, one after the other: the title, the lines that fit, and the footer. */
function panelLines(rows: readonly (readonly PanelProps[])[]): Line[] {
  return rows.flatMap((row) =>
    row.flatMap(({ title, lines = [], footer = '', height }) => [title, ...lines.slice(0, panelRows(height)), footer]),
  )
}

/** The lines of a list before they are cut, or what Ink makes of any other component. */
function linesIn(element: ReactElement, look: Look, columns: number): readonly Line[] {
  if (element.type === Lines) return (element.props as { readonly lines: readonly Line[] }).lines
  if (element.type === Panels) return panelLines((element.props as Parameters<typeof Panels>[0]).rows)
  const { children } = element.props as { readonly children?: ReactNode }
  if (element.type === Box || element.type === Fragment) {
    return Children.toArray(children).flatMap((child) => (isValidElement(child) ? linesIn(child, look, columns) : []))
  }
  const drawn = renderToString(createElement(LookProvider, { value: look }, element), { columns })
  return drawn === '' ? [] : drawn.split('\n')
}

/** Draws views of the console without a terminal. */
export class DrawnConsole {
  ui: UiState
  readonly screens
  readonly #parts

  constructor(
    public data: ConsoleData,
    readonly size: Size,
    first = 'partitions',
    /** Beside those of the screens. Help and hints list them. */
    actions: readonly Action<ActionContext<ConsoleData>>[] = [],
  ) {
    this.ui = newUi(first)
    // Rendering asks the services only who does a step on a host, and no effect is carried out.
    const services = {
      inBackground: () => {},
      stepTools: { demo: null },
    } as unknown as ConsoleServices
    this.screens = new Map(createScreens(services).map((screen) => [screen.id, screen]))
    this.#parts = {
      screens: this.screens,
      registry: createRegistry([...[...this.screens.values()].flatMap((screen) => screen.actions ?? []), ...actions]),
      control: {} as ConsoleControl<ConsoleData>,
      look: lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false }),
      header: headerOf,
    }
    this.#settle()
  }

  /** Opens a view on top. */
  show(screen: string, params: ViewEntry['params'] = {}): Frame {
    this.ui = openView(this.ui, { screen, params })
    this.#settle()
    return this.frame()
  }

  changeList(change: (list: ListState) => ListState): Frame {
    this.ui = withList(this.ui, change(listOf(this.ui)))
    this.#settle()
    return this.frame()
  }

  /** The screen as a terminal shows it, with its borders. */
  drawn(): string {
    const state = { ui: this.ui, data: this.data, size: this.size }
    const root = createElement(Root<typeof state>, {
      store: createStore(state),
      look: this.#parts.look,
      layout: () => layoutOf(state, this.#parts),
      onRendered: () => {},
    })
    return renderToString(root, { columns: this.size.columns })
  }

  frame(): Frame {
    const layout = layoutOf({ ui: this.ui, data: this.data, size: this.size }, this.#parts)
    const body = layout.bodySize.rows === 0 ? [] : linesIn(layout.body, this.#parts.look, this.size.columns)
    const plain = (lines: readonly Line[]) => lines.map((line) => plainText(line).trimEnd())
    const bottom = [...layout.bottom, ...(layout.dialog?.lines ?? [])]
    const lines = [...layout.header, ...body, ...bottom]
    return {
      header: plain(layout.header),
      body: plain(body),
      bottom: plain(bottom),
      lines,
      text: plain(lines).join('\n'),
    }
  }

  /** As the running console does after each change. */
  #settle(): void {
    const entry = this.ui.stack.at(-1)!
    const list = listOf(this.ui)
    const rows = this.screens.get(entry.screen)?.rows?.({
      data: this.data,
      ui: this.ui,
      view: entry,
      list,
      body: this.size,
      look: this.#parts.look,
    })
    if (rows !== undefined) this.ui = withList(this.ui, settle(list, rows))
  }
}
