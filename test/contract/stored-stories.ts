import { BACK_EMPTY, EMPTIED, RECOVER, UNTIL_NEEDED } from './guided-stories.js'
import { diverged, log, offline, run, type Story } from './stories.js'

// These stories make a release store the rarer keys of its files. They have no steps, since only the files are tested.

const [topic] = diverged.topics

const led = (name: string) => ({
  name,
  partitions: [{ partition: 0, assignment: [2], leader: 2, leaderEpoch: 0, isr: [2], logs: { 2: log(1) } }],
})

/** A group has committed beyond every log that can be read, and the election truncates the end of a transaction. */
const witnessed = {
  ...diverged,
  topics: [...diverged.topics, led('__consumer_offsets'), led('__transaction_state')],
  groups: [{ id: 'billing', offsets: [{ topic: 't', partition: 1, offset: 6, leaderEpoch: 0 }] }],
  transactions: [
    {
      transactionalId: 'payments',
      producerId: 7,
      state: 'CompleteCommit',
      partitions: [{ topic: 't', partition: 0, start: 3, endMarker: 12 }],
    },
  ],
}

/** Broker 1 has deleted records that broker 2 still has, and its others have expired. */
const deleted = {
  ...diverged,
  topics: [
    {
      ...topic,
      config: { 'retention.ms': '1000' },
      partitions: [
        {
          ...offline,
          partition: 0,
          logs: { 1: { ...log(17), logStartOffset: 3, epochs: [[0, 3]] }, 2: log(8, [2, 5]), 3: log(8, [2, 5]) },
        },
      ],
    },
  ],
}

export const STORED_SCENARIOS: Readonly<Record<string, object>> = { witnessed, deleted }

const append = { appendRecords: { topic: 't', partition: 0, records: 3 } }

const SECOND_OUTAGE = [{ brokerDown: 1 }, { brokerDown: 3 }, append, { brokerDown: 2 }, { brokerUp: 1 }, run('status')]
const UNTIL_BACK = [EMPTIED, UNTIL_NEEDED, ...BACK_EMPTY]

export const STORED_STORIES: readonly Story[] = [
  { name: 'a second outage', scenario: 'diverged', before: [...UNTIL_BACK, RECOVER, ...SECOND_OUTAGE], steps: [] },
  {
    name: 'commits and a transaction beyond the new leader',
    scenario: 'witnessed',
    before: [...UNTIL_BACK, { ...RECOVER, exit: 1 }, ...SECOND_OUTAGE],
    steps: [],
  },
  { name: 'deleted and expired records', scenario: 'deleted', before: [...UNTIL_BACK, RECOVER], steps: [] },
  { name: 'a refilled disk', scenario: 'diverged', before: [run('declare --broker 3 --disks refilled')], steps: [] },
]
