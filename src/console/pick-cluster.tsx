import { useState } from 'react'
import type { Profile } from '../kafka/config/profiles.js'
import { type Document, sentences } from '../views/document.js'
import type { Column } from '../views/layout/columns.js'
import { span } from '../views/layout/line.js'
import { Select } from './components/select.js'
import { lookOf } from './terminal/look.js'
import { Screen } from './terminal/screen.js'
import { type AppEnd, runFullScreen } from './terminal/terminal.js'
import { useKeys } from './terminal/use-keys.js'

/** Resolves to why the cluster cannot be reached, or to null once it is connected. */
type Connect = (profile: Profile) => Promise<string | null>

/** Offers the saved clusters. Resolves when one is connected and the screen is free, or when the list was left. */
export async function pickCluster(
  profiles: readonly Profile[],
  connect: Connect,
  ascii: boolean,
): Promise<AppEnd | { readonly kind: 'picked' }> {
  const look = lookOf(process.env, ascii)
  let isPicked = false
  const end = await runFullScreen(look, ({ quit }) => (
    <Screen look={look} onInterrupt={() => quit(0)}>
      <Clusters
        profiles={profiles}
        connect={connect}
        onEnd={(picked) => {
          isPicked = picked
          quit(0)
        }}
      />
    </Screen>
  ))
  return isPicked && end.kind === 'quit' ? { kind: 'picked' } : end
}

const labelOf = ({ label, name }: Profile): string => label ?? name

const COLUMNS: readonly Column<Profile>[] = [
  {
    title: 'CLUSTER',
    cut: 'middle',
    cell: (profile) => span(profile.colour === undefined ? 'plain' : `label.${profile.colour}`, labelOf(profile)),
  },
  {
    title: 'SERVERS',
    cut: 'end',
    cell: (profile) => profile.bootstrapServers ?? profile.bootstrapControllers ?? profile.commandConfig ?? '',
  },
  { title: '', cell: ({ readOnly }) => span('warning', readOnly === true ? 'READ-ONLY' : '') },
]

const PRACTICE = sentences(['To practise on a simulated cluster, run: kafka-recovery demo'], 'muted')

function Clusters(props: { profiles: readonly Profile[]; connect: Connect; onEnd: (isPicked: boolean) => void }) {
  const [isConnecting, setConnecting] = useState(false)
  const [state, setState] = useState<Document>(PRACTICE)
  useKeys({ q: () => props.onEnd(false) })
  const pick = async (profile: Profile): Promise<void> => {
    if (isConnecting) return
    setConnecting(true)
    setState(sentences([`Connecting to ${labelOf(profile)}.`]))
    const problem = await props.connect(profile)
    if (problem === null) return props.onEnd(true)
    setConnecting(false)
    setState(sentences([`${labelOf(profile)}: ${problem}`], 'danger'))
  }
  return (
    <Select
      title="Saved clusters"
      columns={COLUMNS}
      options={props.profiles}
      initial={0}
      explain={() => state}
      onSelect={pick}
      onCancel={() => props.onEnd(false)}
    />
  )
}
