import type { Incident } from './draw.js'
import { OPTIONAL_TOPICS } from './topics.js'

const USUAL = {
  version: '4.4.0',
  mode: 'kraft',
  brokers: 3,
  topics: OPTIONAL_TOPICS,
  frontEnd: 'prompts',
  ssh: true,
  controllers: false,
  mounts: false,
  copy: false,
} as const

/** Incidents that are written out, so that they stay the same when the generator changes. */
export const WRITTEN: Readonly<Record<string, Incident>> = {
  // The disk is read for the remedy just before the approval, whose prompt a progress bar must not erase.
  'damaged-checkpoint': {
    ...USUAL,
    mode: 'combined',
    brokers: 1,
    outages: [[{ kind: 'zero', broker: 1, detail: 'recovery-point-offset' }]],
  },
  // Only the disk of broker 1 knows of the deletion, and the stale replicas still have the deleted records.
  deleted: {
    ...USUAL,
    topics: ['trimmed', 'brief'],
    outages: [
      [
        { kind: 'stop', broker: 3, isSudden: true },
        { kind: 'stop', broker: 2 },
        { kind: 'purge', broker: 1, isSudden: true },
        { kind: 'lose', broker: 1, detail: 'readable', isSudden: true },
        { kind: 'restart', broker: 2, isSudden: true },
        { kind: 'restart', broker: 3 },
      ],
    ],
  },
  // Broker 1 has diverged below the offset at which a deletion has cut the epoch history of broker 2.
  differ: {
    ...USUAL,
    topics: ['trimmed'],
    outages: [
      [
        { kind: 'stop', broker: 2, isSudden: true },
        { kind: 'stop', broker: 3 },
        { kind: 'kill', broker: 1, isSudden: true },
        { kind: 'panic', broker: 2 },
        { kind: 'restart', broker: 3 },
        { kind: 'purge', broker: 2 },
        { kind: 'replace', broker: 3 },
        { kind: 'restart', broker: 1, isSudden: true },
        { kind: 'restart', broker: 2 },
      ],
    ],
  },
  // No disk names the cluster, and after the start Kafka shows only healthy partitions.
  'only-disk-lost': {
    ...USUAL,
    version: '2.8.2',
    mode: 'zookeeper',
    brokers: 1,
    outages: [[{ kind: 'replace', broker: 1 }]],
  },
  // The emptied broker 3 leads pair-0 alone. Its shutdown takes 15 s, in which it accepts writes, and its disk cannot be read.
  // A record that it acknowledges after the copy's last fetch is therefore lost, and fails the run.
  'slow-stop': {
    ...USUAL,
    version: '3.9.2',
    mode: 'zookeeper',
    topics: ['pair'],
    ssh: false,
    outages: [
      [
        { kind: 'stop', broker: 1 },
        { kind: 'replace', broker: 3 },
        { kind: 'restart', broker: 3 },
      ],
    ],
  },
  // Only the disk of broker 1 has the records that it acknowledged alone, and the others have gone on without them.
  'unclean-election': {
    ...USUAL,
    topics: ['compacted'],
    frontEnd: 'console',
    outages: [
      [
        { kind: 'stop', broker: 3, isSudden: true },
        { kind: 'stop', broker: 2 },
        { kind: 'kill', broker: 1, isSudden: true },
        { kind: 'panic', broker: 2 },
      ],
    ],
  },
}
