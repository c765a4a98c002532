import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export type StartFault = 'lostAndFound' | 'zeroedCheckpoint'

/** How a fault shows in real files, so that the real inspection and remedies can work on it. */
interface InFiles {
  /** The name of the file or folder in the log directory. */
  readonly name: string
  make(path: string): void
  isThere(path: string): boolean
  /** What Kafka writes to server.log. */
  error(path: string): string
}

/** The faults of a log directory with which a simulated broker does not start. */
export const START_FAULTS: Readonly<Record<StartFault, InFiles>> = {
  lostAndFound: {
    name: 'lost+found',
    make: (path) => mkdirSync(path),
    isThere: existsSync,
    error: (path) =>
      `org.apache.kafka.common.KafkaException: Found directory ${path}, 'lost+found' is not in the form of topic-partition`,
  },
  zeroedCheckpoint: {
    name: 'recovery-point-offset-checkpoint',
    make: (path) => writeFileSync(path, Buffer.alloc(60)),
    isThere: (path) => existsSync(path) && readFileSync(path).includes(0),
    error: (path) => `java.io.IOException: Error while reading checkpoint file ${path}`,
  },
}

/** The faults that a folder holds now, each with Kafka's error. */
export function startFaultsIn(folder: string): { readonly fault: StartFault; readonly error: string }[] {
  return (Object.entries(START_FAULTS) as [StartFault, InFiles][])
    .filter(([, { name, isThere }]) => isThere(join(folder, name)))
    .map(([fault, { name, error }]) => ({ fault, error: error(join(folder, name)) }))
}
