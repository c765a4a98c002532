import { byTopicPartition, partitionName, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { counted, utcText } from '../../lib/text/wording.js'
import { directoriesText, wipedLine } from './alarm-lines.js'
import type { Remembered } from './remembered.js'
import { replicasWithNothing, type SeenEmpty } from './seen-empty.js'
import type { SeenEmptyPartition } from './seen-partition.js'
import type { Situation } from './situation.js'

/** What is remembered about a cluster of which no broker answers, for commands that give no steps. */
export function rememberedLines({ seenEmpty, wiped }: Remembered): string[] {
  return [
    ...seenEmpty.filter(({ partitions }) => partitions.length > 0).map(seenEmptyText),
    ...(wiped.length === 0 ? [] : [wipedLine(wiped)]),
  ]
}

function seenEmptyText({ broker, seenAt, partitions }: SeenEmpty): string {
  const where = directoriesText([...new Set(partitions.flatMap(({ logDir }) => logDir ?? []))].sort())
  return `Do NOT start broker ${broker}: at ${utcText(seenAt)} it was up with an EMPTY log of ${counted(partitions.length, 'partition')} that no other broker leads now${where}: ${someNames(partitions)}. Other replicas have to lead first. Run the status command for the order of the starts.`
}

/** The partitions that can be elected now, and have to be before a broker that was seen empty starts. In order. */
export function electableBeforeStarts(situation: Situation): TopicPartition[] {
  const { seenEmpty, noneAlive, onlyEmpty, brokersUp, remembered } = situation
  const endangered = new Map(seenEmpty.flatMap(({ partitions }) => partitions.map((at) => [partitionName(at), at])))
  const hasNothing = replicasWithNothing(remembered.seenEmpty)
  const forbidden = new Set(remembered.seenEmpty.flatMap((one) => (one.partitions.length > 0 ? [one.broker] : [])))
  // Its election would lose what a broker holds that must not be started before another partition is elected.
  const waitsForForbidden = ({ replicas, ...at }: SeenEmptyPartition): boolean =>
    replicas.some((id) => forbidden.has(id) && !brokersUp.has(id) && !hasNothing(id, at))
  return [...endangered]
    .filter(([name, at]) => !noneAlive.has(name) && !onlyEmpty.has(name) && !waitsForForbidden(at))
    .map(([, { topic, partition }]) => ({ topic, partition }))
    .sort(byTopicPartition)
}
