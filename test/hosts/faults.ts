import { appendFileSync, cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A stopped broker's two log directories. `a` has the metadata log, and `b` the folder `log`, which holds records. */
export interface Disk {
  readonly a: string
  readonly b: string
  readonly log: string
}

export interface Fault {
  readonly code: string
  readonly reaction: 'exits' | 'offline' | 'empty'
  /** What the program says instead, where it does not vouch for the reaction. */
  readonly verdict?: 'unknown'
  /** The risk of a remedy that is only offered. */
  readonly accept?: string
  readonly make: (disk: Disk) => void
}

const OTHER_ID = 'AAAAAAAAQACAAAAAAAAAqg'
const zeros = (...path: string[]) => writeFileSync(join(...path), Buffer.alloc(60))
const idFile = ({ b, log }: Disk) => join(b, log, 'partition.metadata')

export function setProperty(dir: string, key: string, value: string): void {
  const path = join(dir, 'meta.properties')
  const others = readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => !line.startsWith(`${key}=`))
  writeFileSync(path, `${others.join('\n')}\n${key}=${value}\n`)
}

function checkpoint(kind: string, code = 'checkpoint'): Fault {
  return { code, reaction: 'offline', make: ({ b }) => zeros(b, `${kind}-offset-checkpoint`) }
}

function folder(name: string): Fault {
  return { code: 'foreignFolder', reaction: 'exits', make: ({ b }) => mkdirSync(join(b, name)) }
}

/** The faults that the program can remedy, each with what Kafka 4.4.0 does about it. */
export const REMEDIED: Readonly<Record<string, Fault>> = {
  'lost+found': folder('lost+found'),
  'a hidden folder': folder('.snapshot'),
  'a folder with a name that a shell would act on': folder("it's $(a) backup"),
  'a zeroed replication checkpoint': checkpoint('replication'),
  'a zeroed recovery-point checkpoint': checkpoint('recovery-point'),
  'a zeroed cleaner checkpoint': checkpoint('cleaner'),
  'a zeroed log-start checkpoint': checkpoint('log-start', 'logStartCheckpoint'),
  'a zeroed epoch checkpoint': {
    code: 'epochCheckpoint',
    reaction: 'offline',
    make: ({ b, log }) => zeros(b, log, 'leader-epoch-checkpoint'),
  },
  'a zeroed topic id': { code: 'damagedTopicId', reaction: 'offline', make: (disk) => zeros(idFile(disk)) },
  'a topic id that is cut short': {
    code: 'damagedTopicId',
    reaction: 'exits',
    make: (disk) => writeFileSync(idFile(disk), readFileSync(idFile(disk)).subarray(0, 30)),
  },
  'an empty partition.metadata': {
    code: 'damagedTopicId',
    reaction: 'exits',
    make: (disk) => writeFileSync(idFile(disk), ''),
  },
  'no partition.metadata': { code: 'noTopicId', reaction: 'empty', make: (disk) => rmSync(idFile(disk)) },
  'another topic id': {
    code: 'otherTopicId',
    accept: 'unprovenRemedy',
    reaction: 'empty',
    make: (disk) => writeFileSync(idFile(disk), `version: 0\ntopic_id: ${OTHER_ID}`),
  },
  'a stray': {
    code: 'stray',
    reaction: 'empty',
    make: ({ b, log }) => renameSync(join(b, log), join(b, `${log}.${'0123456789abcdef'.repeat(2)}-stray`)),
  },
  'no meta.properties': { code: 'noMeta', reaction: 'exits', make: ({ b }) => rmSync(join(b, 'meta.properties')) },
  'another node id': {
    code: 'otherNode',
    accept: 'unprovenRemedy',
    reaction: 'exits',
    make: ({ b }) => setProperty(b, 'node.id', '77'),
  },
  'one directory id twice': {
    code: 'sameDirectoryId',
    reaction: 'exits',
    make({ a, b }) {
      const [, id] = /^directory\.id=(.*)$/m.exec(readFileSync(join(a, 'meta.properties'), 'utf8'))!
      setProperty(b, 'directory.id', id!)
    },
  },
  'a partition in both directories': {
    code: 'twin',
    reaction: 'exits',
    make: ({ a, b, log }) => cpSync(join(b, log), join(a, log), { recursive: true }),
  },
  'an empty twin of a partition': {
    code: 'twin',
    reaction: 'exits',
    make(disk) {
      const { a, log } = disk
      mkdirSync(join(a, log))
      cpSync(idFile(disk), join(a, log, 'partition.metadata'))
      writeFileSync(join(a, log, `${'0'.repeat(20)}.log`), '')
    },
  },
  'a zeroed quorum state': {
    code: 'quorumState',
    reaction: 'exits',
    make: ({ a }) => zeros(a, '__cluster_metadata-0', 'quorum-state'),
  },
  'a zeroed metadata snapshot': {
    code: 'metadataSnapshot',
    verdict: 'unknown',
    reaction: 'exits',
    make: ({ a }) => zeros(a, '__cluster_metadata-0', '00000000000000000005-0000000001.checkpoint'),
  },
}

/** What Kafka starts with all the same. */
export function makeHarmless({ a, b, log }: Disk): void {
  // A twin without a topic id is set aside.
  mkdirSync(join(a, log))
  writeFileSync(join(b, 'notes.txt'), 'a plain file')
  mkdirSync(join(b, 'backup-1'))
  writeFileSync(join(b, 'cleaner-offset-checkpoint'), '')
  zeros(b, '.kafka_cleanshutdown')
  zeros(b, log, `${'0'.repeat(20)}.index`)
  zeros(b, log, `${'0'.repeat(19)}5.snapshot`)
}

export function makeOtherCluster({ b }: Disk): void {
  setProperty(b, 'cluster.id', OTHER_ID)
}

/** Makes the offsets of a log with one segment go back. */
export function repeatSegment({ b, log }: Disk): void {
  const segment = join(b, log, `${'0'.repeat(20)}.log`)
  appendFileSync(segment, readFileSync(segment))
}
