import '../app/react-mode.js'
import type { Profile } from '../../kafka/config/profiles.js'
import { type Document, sentences } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { span } from '../../views/layout/line.js'
import { listScreen } from '../app/list-screen.js'
import { type ConsoleEnd, runConsole } from '../app/run-console.js'
import type { Screen } from '../app/screen.js'
import type { Terminal } from '../engine/terminal/terminal.js'
import { colourToken } from '../engine/terminal/theme.js'

interface PickerData {
  readonly profiles: readonly Profile[]
  /** The one that is being connected to. */
  readonly connecting: string | null
  /** Why the last one could not be reached, one line. */
  readonly problem: string | null
}

/** How the picker ended. `picked`: connected, and the screen is free. */
export type PickerEnd = ConsoleEnd | { readonly kind: 'picked' }

const COLUMNS: readonly Column<Profile>[] = [
  {
    title: 'cluster',
    min: 16,
    want: 30,
    cut: 'middle',
    cell: (profile) => span(profile.colour === undefined ? 'plain' : colourToken(profile.colour), labelOf(profile)),
  },
  { title: 'servers', min: 16, want: 'rest', cell: serversOf },
  { title: '', min: 9, want: 9, cell: (profile) => span('warning', readOnlyOf(profile)) },
]

const SCREEN = 'clusters'

/** The saved clusters as a list; enter connects. Resolves when one is connected, or the list was left. */
export async function pickCluster(
  terminal: Terminal,
  profiles: readonly Profile[],
  connect: (profile: Profile) => Promise<string | null>,
): Promise<PickerEnd> {
  let picked = false
  const running = runConsole<PickerData>({
    terminal,
    screens: [
      clustersScreen(connect, () => {
        picked = true
      }),
    ],
    first: SCREEN,
    data: { profiles, connecting: null, problem: null },
    header: () => [[' ', span('title', 'kafka-recovery'), '  saved clusters']],
  })
  const end = await running.finished
  return picked && end.kind === 'quit' ? { kind: 'picked' } : end
}

function clustersScreen(
  connect: (profile: Profile) => Promise<string | null>,
  onPicked: () => void,
): Screen<PickerData> {
  return listScreen<PickerData, Profile>({
    id: SCREEN,
    title: 'Clusters',
    key: ({ name }) => name,
    words: (profile) => `${labelOf(profile)} ${profile.name} ${serversOf(profile)}${readOnlyOf(profile)}`,
    sorts: [{ id: 'name', label: 'by name', compare: null }],
    all: ({ data }) => data.profiles,
    columns: () => COLUMNS,
    empty: () => 'no saved cluster passes the filter',
    notes: ({ data }) => stateOf(data),
    actions: () => [
      {
        id: 'clusters.connect',
        keys: ['enter'],
        label: 'connect',
        hint: 'connect',
        hintOrder: 10,
        scope: SCREEN,
        enabled: ({ row, data }) => (data.connecting !== null ? `connecting to ${data.connecting}` : row !== null),
        async run({ control, row, data }) {
          const profile = data.profiles.find(({ name }) => name === row)
          if (profile === undefined) return
          control.update((before) => ({ ...before, connecting: labelOf(profile), problem: null }), 'now')
          const problem = await connect(profile)
          if (problem === null) {
            onPicked()
            control.quit(0)
            return
          }
          control.update(
            (before) => ({ ...before, connecting: null, problem: `${labelOf(profile)}: ${problem}` }),
            'now',
          )
        },
      },
    ],
  })
}

function stateOf({ connecting, problem }: PickerData): Document {
  if (connecting !== null) return sentences([`connecting to ${connecting}`], 'muted')
  if (problem !== null) return sentences([problem], 'danger')
  return sentences(['To practise on a simulated cluster: kafka-recovery demo'], 'muted')
}

function labelOf({ label, name }: Profile): string {
  return label ?? name
}

function serversOf({ bootstrapServers, bootstrapControllers, commandConfig }: Profile): string {
  return bootstrapServers ?? bootstrapControllers ?? commandConfig ?? ''
}

function readOnlyOf({ readOnly }: Profile): string {
  return readOnly === true ? 'READ-ONLY' : ''
}
