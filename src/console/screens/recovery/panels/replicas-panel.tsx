import type { ReactElement } from 'react'
import type { ReplicaRead } from '../../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { count } from '../../../../lib/text/wording.js'
import type { OfflinePartition } from '../../../../recovery/watch/outage.js'
import type { Look } from '../../../components/look.js'
import { Panel, panelColumns } from '../../../components/panel.js'
import { barParts } from '../../../components/progress-bar.js'
import { pad } from '../../../engine/layout/cut.js'
import { type Line, span } from '../../../engine/layout/line.js'
import { replicaWords } from '../../listing/partition-cells.js'
import { selectedOffline } from './offline-rows.js'
import type { PanelPlace } from './panel-place.js'

/** The replicas of the selected partition, as bars up to their log end offsets. */
export function ReplicasPanel({ view, width, height }: PanelPlace): ReactElement | null {
  const row = selectedOffline(view)
  if (row === null) return null
  const { partition } = row
  const pick = view.data.outage?.assessment?.verdicts.of(partition)?.plan?.kafkaWouldElect ?? null
  const lines = replicaLines(partition, pick, panelColumns(width), view.look)
  return (
    <Panel
      title={`Replicas of ${partitionName(row.partition)}`}
      lines={lines}
      footer={[span('key', 'c'), ' choose a leader  ', span('key', 'n'), ' next']}
      width={width}
      height={height}
    />
  )
}

/** `pick`: the broker that Kafka would elect. */
function replicaLines(
  partition: OfflinePartition,
  pick: number | null,
  width: number,
  { glyphs, profile }: Look,
): Line[] {
  if (partition.evidence === null) return [[span('muted', 'Reading the logs.')]]
  const { replicas } = partition.evidence
  const best = partition.best?.broker
  const furthest = Math.max(1, ...replicas.map((replica) => (replica.kind === 'read' ? replica.logEndOffset : 0)))
  const nameOf = ({ broker }: ReplicaRead): string => `broker ${broker} `
  const names = Math.max(0, ...replicas.map((replica) => nameOf(replica).length))
  const numbers = count(furthest).length + 1
  const room = Math.max(1, width - names - numbers)
  const bars = replicas.map((replica): Line => {
    const name = pad(nameOf(replica), names, 'left')
    const standing = replicaWords(replica)
    if (replica.kind !== 'read') return [name, span('unknown', `? ${standing}`)]
    const end = pad(count(replica.logEndOffset), numbers, 'right')
    if (standing === 'empty') return [name, span('offline', pad('empty', room, 'left') + end)]
    const bar = profile.screenReader ? 'ends at' : barParts(replica.logEndOffset / furthest, room, glyphs, 1).done
    return [name, span(replica.broker === best ? 'ok' : 'muted', pad(bar, room, 'left')), end]
  })
  return [
    ...bars,
    [span('muted', 'Best copy read  '), best === undefined ? 'none' : span('ok', `broker ${best}`)],
    ...(pick === null
      ? []
      : [[span('muted', "Kafka's pick    "), span(pick === best ? 'plain' : 'warning', `broker ${pick}`)]]),
  ]
}
