import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { unlessMissing } from './segments.js'

/**
 * The highest log start offset that a replica's files show.
 *
 * Kafka writes its checkpoint of those offsets only once a minute, but shortens the epoch history with each deletion. So
 * after a kill, that history may be the only trace, and no request reads it.
 * @param withEpochs whether the reader has the files themselves, and not only the broker's answers
 */
export function logStartIn(logDir: string, name: string, withEpochs: boolean): number {
  const folder = join(logDir, name)
  const entriesOf = (path: string): string[][] =>
    (unlessMissing(() => readFileSync(path, 'utf8')) ?? '')
      .split('\n')
      .slice(2)
      .map((line) => line.split(' '))
  const checkpoint = entriesOf(join(logDir, 'log-start-offset-checkpoint'))
  const segments = (unlessMissing(() => readdirSync(folder)) ?? []).filter((file) => file.endsWith('.log'))
  const offsets = [
    checkpoint.find(([topic, partition]) => `${topic}-${partition}` === name)?.[2],
    segments.sort()[0],
    withEpochs ? entriesOf(join(folder, 'leader-epoch-checkpoint'))[0]?.[1] : undefined,
  ]
  return Math.max(...offsets.map((offset = '0') => Number.parseInt(offset, 10)))
}
