import type { ClusterEvent } from './recording.js'
import { local, log, offline, type Run, run, type Story } from './stories.js'

// The guided recovery. Each incident has one dead broker and one right outcome, so that no story depends on the order
// of the steps, which may improve.

/** Broker 3 went on alone and died. Broker 1 has 2 records that no one else has, and broker 2 is behind. */
const deadLeader = {
  clusterId: 'SIMULATED-dead-leader',
  brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: [
    {
      name: 't',
      config: { 'retention.ms': '-1', 'min.insync.replicas': '1' },
      partitions: [{ ...offline, partition: 0, logs: { 1: log(7), 2: log(4), 3: log(9, [2, 5]) } }],
    },
  ],
}

export const GUIDED_SCENARIOS: Readonly<Record<string, object>> = { deadLeader }

const RISKS = 'committedLoss,betterMissing,contested,stopForCopy'
export const RECOVER = run(`recover --yes --accept ${RISKS} --salvage $WORK/saved --time-limit-ms 20000`)
/** It stops where someone has to answer or to work on a host. */
export const UNTIL_NEEDED: Run = { ...RECOVER, exit: 1 }
export const EMPTIED = run('declare --broker 3 --disks emptied')
export const BACK_EMPTY: ClusterEvent[] = [{ replaceLogDir: { broker: 3, path: '/d' } }, { brokerUp: 3 }]
const SUMS = ['totals.cut', 'totals.saved', 'totals.produced']
const ACCOUNT = local('incident show', ...SUMS)
export const STORED_ACCOUNT = local('incident show', 'startedAt', 'finishedAt', 'timeline', 'folders', ...SUMS)
export const SAME_INCIDENT = local('incident show', 'startedAt', ...SUMS)

const INSPECT = 'inspect --log-dir $WORK/disks/3'
const READABLE = run('declare --broker 3 --disks readable --log-dir $WORK/disks/3')
const STOPPED_FOR_COPY = [
  READABLE,
  UNTIL_NEEDED,
  run('declare --broker 1 --disks intact --log-dir $WORK/disks/1'),
  { brokerDown: 1 },
]
export const START_1: ClusterEvent = { startFrom: [1, '/d', '$WORK/disks/1'] }

export const GUIDED_STORIES: readonly Story[] = [
  {
    name: 'a guided recovery',
    scenario: 'diverged',
    steps: [
      local('incident show'),
      run('recover --dry-run'),
      run('recover --yes'),
      run('recover --step unknown'),
      run('recover --skip'),
      run('declare --broker 3 --disks gone --old-disk-back'),
      EMPTIED,
      run('recover --yes --read-only'),
      RECOVER,
      ...BACK_EMPTY,
      RECOVER,
      ACCOUNT,
      local('incident export $WORK/export.json'),
      local('incident export $WORK/export.json'),
      local('incident import $WORK/export.json', 'changed'),
    ],
  },
  {
    name: 'a declaration',
    scenario: 'diverged',
    before: [EMPTIED],
    steps: [RECOVER, ...BACK_EMPTY, RECOVER, SAME_INCIDENT],
  },
  {
    name: 'an open incident',
    scenario: 'diverged',
    before: [EMPTIED, UNTIL_NEEDED],
    steps: [STORED_ACCOUNT, ...BACK_EMPTY, RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a packed incident',
    scenario: 'diverged',
    before: [run('status'), EMPTIED],
    packsIncident: true,
    steps: [STORED_ACCOUNT, RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a rewind, and a topic that is not replayed',
    scenario: 'consumed',
    before: [EMPTIED, { line: `${RECOVER.line} --skip-replay t`, exit: 1 }, ...BACK_EMPTY],
    steps: [run('recover --dry-run --rewind-consumers'), { line: `${RECOVER.line} --rewind-consumers` }, SAME_INCIDENT],
  },
  {
    name: 'an open incident while no broker answers',
    scenario: 'diverged',
    before: [run('status'), { brokerDown: 1 }, { brokerDown: 2 }],
    steps: [run('recover --dry-run'), run('declare --broker 3 --disks gone'), SAME_INCIDENT],
  },
  {
    name: 'a recovery that was killed while producing',
    scenario: 'diverged',
    before: [EMPTIED, UNTIL_NEEDED, ...BACK_EMPTY, { ...RECOVER, killAt: ['Produce', 2] }],
    steps: [RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a finished incident',
    scenario: 'diverged',
    before: [EMPTIED, UNTIL_NEEDED, ...BACK_EMPTY, RECOVER],
    steps: [STORED_ACCOUNT, run('recover --yes', 'performed')],
  },
  {
    name: 'an exported incident',
    scenario: 'diverged',
    before: [EMPTIED, UNTIL_NEEDED, local('incident export $WORK/export.json')],
    onAnotherMachine: true,
    steps: [
      local('incident import $WORK/export.json --cluster another'),
      run('incident import $WORK/export.json', 'exportedAt', 'by', 'changed', 'missingFolders'),
      STORED_ACCOUNT,
      ...BACK_EMPTY,
      RECOVER,
      SAME_INCIDENT,
    ],
  },
  {
    name: 'an inspection',
    scenario: 'deadLeader',
    disks: [3],
    before: [local(`${INSPECT} --output $WORK/inspection.json`)],
    steps: [
      local(INSPECT, 'kind', 'clusterId', 'broker', 'directories'),
      local(`${INSPECT} --output $WORK/disks/3/inspection.json`),
      run('incident import $WORK/inspection.json', 'broker', 'host', 'inspectedAt', 'logs'),
      EMPTIED,
      RECOVER,
      ACCOUNT,
    ],
  },
  {
    name: 'an imported inspection',
    scenario: 'deadLeader',
    disks: [3],
    before: [local(`${INSPECT} --output $WORK/inspection.json`), run('incident import $WORK/inspection.json')],
    steps: [EMPTIED, RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a declined copy',
    scenario: 'deadLeader',
    disks: [3],
    before: [READABLE, UNTIL_NEEDED],
    steps: [run('recover --step copyTarget --skip'), RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a broker that was stopped for a copy',
    scenario: 'deadLeader',
    disks: [1, 3],
    before: STOPPED_FOR_COPY,
    steps: [RECOVER, START_1, RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a copy',
    scenario: 'deadLeader',
    disks: [1, 3],
    before: [...STOPPED_FOR_COPY, UNTIL_NEEDED],
    steps: [START_1, RECOVER, SAME_INCIDENT],
  },
  {
    name: 'a copy that is undone',
    scenario: 'deadLeader',
    disks: [1, 3],
    before: [...STOPPED_FOR_COPY, UNTIL_NEEDED],
    steps: [
      local('undo-copy $COPY'),
      local('undo-copy $COPY --yes', 'broker', 'partitions'),
      local('undo-copy $COPY --yes'),
      START_1,
      RECOVER,
      SAME_INCIDENT,
    ],
  },
]
