import { someNames } from '../../kafka/cluster/snapshot.js'
import { counted, utcText } from '../../lib/text/wording.js'
import { directoriesText, wipedLine } from './alarm-lines.js'
import type { Remembered } from './remembered.js'
import type { SeenEmpty } from './seen-empty.js'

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
