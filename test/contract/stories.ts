import { batch } from '../salvage/made-salvage.js'
import type { Files } from './files.js'
import type { ClusterEvent } from './recording.js'

// What record.ts has a release do. A step with a command or an option that the release lacks is left out.

export interface Run {
  readonly line: string
  /** Dotted paths of the document whose values are recorded. */
  readonly values?: readonly string[]
  /** Kills the program when the cluster receives this request for the nth time. */
  readonly killAt?: readonly [api: string, nth: number]
  /** In `before`: happens just before the cluster handles the first Produce request. */
  readonly beforeProduce?: ClusterEvent
  /** Kills the shell on a host, as a power loss would, just before it moves a file of this name. */
  readonly killAtMove?: string
  /** In `before`: the exit code that the release has to give. Default 0. */
  readonly exit?: number
  /** Redirects stdout to this file. */
  readonly stdout?: string
}

export interface Story {
  readonly name: string
  readonly scenario: string
  readonly env?: Readonly<Record<string, string>>
  readonly inputs?: Files
  /** Brokers whose log directory is written to $WORK/disks/ID first. */
  readonly disks?: readonly number[]
  /** Files that are then written over those disks. Null removes one. */
  readonly damage?: Readonly<Record<string, Files[string] | null>>
  /** Only the release runs these; the test starts from the files and the cluster that they leave. */
  readonly before?: readonly (Run | ClusterEvent)[]
  /** After `before`, also stores what the release's console would: see console-files.ts. */
  readonly consoleFiles?: true
  /** After `before`, the release packs the incident state: see packed-incident.ts. */
  readonly packsIncident?: true
  /** After `before`, the state folder is removed. */
  readonly onAnotherMachine?: true
  readonly steps: readonly (Run | ClusterEvent)[]
  /** The last step is an undo, so a later build must leave the same bytes in the log directories. */
  readonly endsRestored?: true
}

export const log = (logEndOffset: number, ...later: number[][]) => ({
  logDir: '/d',
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0], ...later],
})
export const offline = { assignment: [3, 1, 2], leader: -1, leaderEpoch: 3, isr: [], elr: [3], lastKnownElr: [3] }

/** Broker 2 is the best of t-0, and electing it cuts 12 records of broker 1: several batches, when produced again. */
export const diverged = {
  clusterId: 'SIMULATED-diverged',
  brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: [
    {
      name: 't',
      config: { 'max.message.bytes': '500', 'retention.ms': '-1' },
      partitions: [
        { ...offline, partition: 0, logs: { 1: log(17), 2: log(8, [2, 5]), 3: log(8, [2, 5]) } },
        { ...offline, partition: 1, logs: { 1: log(4), 2: log(3), 3: log(6) } },
      ],
    },
  ],
}

const compacted = {
  ...diverged,
  topics: diverged.topics.map((topic) => ({ ...topic, config: { ...topic.config, 'cleanup.policy': 'compact' } })),
}

/** A stopped group has read records of t-0 that the election truncates. */
const consumed = {
  ...diverged,
  topics: [
    ...diverged.topics,
    {
      name: '__consumer_offsets',
      partitions: [{ partition: 0, assignment: [2], leader: 2, leaderEpoch: 0, isr: [2], logs: { 2: log(1) } }],
    },
  ],
  groups: [{ id: 'billing', offsets: [{ topic: 't', partition: 0, offset: 15 }] }],
}

/** Beside those that come with the release. */
export const OWN_SCENARIOS: Readonly<Record<string, object>> = { diverged, compacted, consumed }

export const local = (words: string, ...values: string[]): Run => ({ line: `kafka-recovery ${words} --json`, values })
export const run = (words: string, ...values: string[]): Run => local(`${words} --bootstrap-server $SERVERS`, ...values)
const unclean = (words: string): Run => ({ line: `kafka-unclean-recovery ${words} --bootstrap-server $SERVERS --json` })

const ALL = '--all-offline-partitions'
/** The recorder puts in every code that the release has. */
const ACCEPT = '--accept $CODES'
const PLAN = run(`plan ${ALL} ${ACCEPT} --output $WORK/plan.json`)
const ELECT = `elect --plan $WORK/plan.json ${ACCEPT}`
const SAVE = [PLAN, run(`${ELECT} --yes --salvage $WORK/saved`)]
const PRODUCE = 'salvage produce $WORK/saved'
/** An application writes so many records that some have the keys of the first replayed batch. */
const RACED: Run = {
  ...run(`${PRODUCE} --yes`),
  beforeProduce: { appendRecords: { topic: 't', partition: 0, records: 500 } },
}
const REPAIR = 'repair --broker 1 --log-dir /data/b'
const PROFILE = run(
  `profiles add prod --label Production --color red --read-only --broker-endpoint 1=$BROKER(1) --repair-stop 'echo stop {broker}'`,
)
const DISK: Files = {
  'disk/meta.properties': 'cluster.id=SIMULATED-diverged\nnode.id=3\n',
  'disk/t-0/00000000000000000000.log': segment([0, 0, 0, 0, 0, 2, 2, 2]),
  'disk/t-1/00000000000000000000.log': segment([0, 0, 0, 0, 0, 0]),
}
const TAKE_DISK = 'salvage take --log-dir $WORK/disk --report $WORK/report.json --output $WORK/found'
const REPORT = { ...local('history show last'), stdout: 'report.json' }

function segment(epochs: readonly number[]): Files[string] {
  return {
    base64: Buffer.concat(epochs.map((leaderEpoch, offset) => batch([offset], { leaderEpoch }))).toString('base64'),
  }
}

export const STORIES: readonly Story[] = [
  {
    name: 'reading a cluster',
    scenario: 'night-shift',
    steps: [
      run('status --exit-code'),
      run('check'),
      run('log-dirs'),
      run(`replicas ${ALL}`),
      run(`plan ${ALL} --dry-run`),
    ],
  },
  {
    name: 'planning and electing',
    scenario: 'diverged',
    steps: [
      run('status'),
      run('replicas t-0 --records 1 --times'),
      PLAN,
      run(`${ELECT} --dry-run`),
      run(`${ELECT} --yes`),
      run('elect --leader t-0=2 --leader unknown-0=1 --yes'),
      run('restore --yes'),
    ],
  },
  {
    name: 'the tool of KIP-1275',
    scenario: 'diverged',
    inputs: { 'partitions.json': '{"partitions":[{"topic":"t","partitions":[0]}]}' },
    steps: [
      unclean('--path-to-json-file $WORK/partitions.json --show-replica-info'),
      unclean(`${ALL} --manual-recovery-output-file $WORK/leaders.json`),
      unclean(`${ALL} --automated-recovery --dry-run`),
      unclean(`${ALL} --automated-recovery`),
    ],
  },
  {
    name: 'repairing a directory',
    scenario: 'failed-directory',
    steps: [
      run('repair --broker 1'),
      run(`${REPAIR} --method replace`),
      { brokerDown: 1 },
      run(`${REPAIR} --method replace --write-off notes-0 --run elect --yes ${ACCEPT}`),
      { replaceLogDir: { broker: 1, path: '/data/b' } },
      run(`${REPAIR} --write-off notes-0`),
      run('repair --broker 2 --log-dir /data/a --watch'),
    ],
  },
  {
    name: 'errors',
    scenario: 'diverged',
    steps: [unclean(ALL), run('elect --leader t-0=2'), { brokerDown: 1 }, { brokerDown: 2 }, run('status')],
  },
  {
    name: 'demo and simulator',
    scenario: 'diverged',
    steps: [
      local('demo --list'),
      local('demo --scenario longest-is-not-best'),
      local('simulate --scenario designated'),
    ],
  },
  {
    name: 'saving and producing records',
    scenario: 'diverged',
    before: [PLAN, run('salvage take --plan $WORK/plan.json --output $WORK/taken')],
    steps: [
      run('capture $WORK/capture.json'),
      run('salvage take --plan $WORK/plan.json --output $WORK/taken'),
      run('elect --plan $WORK/plan.json --yes'),
      run(`${ELECT} --yes --consumers --salvage $WORK/saved`),
      run(`${PRODUCE} --dry-run`),
      run(`${PRODUCE} --yes`),
    ],
  },
  { name: 'a stored plan', scenario: 'diverged', before: [PLAN], steps: [run(`${ELECT} --yes`, 'summary')] },
  {
    name: 'stored designated leaders',
    scenario: 'diverged',
    before: [unclean(`${ALL} ${ACCEPT} --manual-recovery-output-file $WORK/plan.json`)],
    steps: [run(`${ELECT} --yes`, 'summary')],
  },
  {
    name: 'the journal of a killed election',
    scenario: 'diverged',
    before: [{ ...unclean(`${ALL} ${ACCEPT} --automated-recovery`), killAt: ['ElectLeaders', 1] }],
    steps: [local('history', 'interrupted'), run('restore --yes', 'restored', 'left')],
  },
  {
    name: 'stored profiles',
    scenario: 'diverged',
    before: [PROFILE],
    steps: [local('profiles list', 'profiles'), local('log-dirs --profile prod'), local('profiles remove prod')],
  },
  {
    name: 'remembered emptied logs, and the XDG folders',
    scenario: 'emptied-leader',
    env: { KAFKA_RECOVERY_HOME: '', XDG_STATE_HOME: '$WORK/state', XDG_CONFIG_HOME: '$WORK/config' },
    before: [PROFILE, run('status'), run('repair --broker 1 --log-dir /data/a'), { brokerDown: 1 }],
    steps: [
      local('profiles show prod', 'profile'),
      run('status', 'seenEmpty'),
      run('repair --broker 1 --log-dir /data/a', 'logDirs'),
    ],
  },
  {
    name: 'a remembered directory',
    scenario: 'failed-directory',
    before: [run(REPAIR), { brokerDown: 1 }],
    steps: [run(REPAIR, 'logDirs')],
  },
  {
    name: 'files of the console',
    scenario: 'diverged',
    before: [PLAN, { ...run(`${ELECT} --yes`), stdout: 'elected.json' }],
    consoleFiles: true,
    steps: [],
  },
  {
    name: 'a salvage, its report and an unread disk',
    scenario: 'diverged',
    inputs: DISK,
    before: [...SAVE, REPORT],
    steps: [
      local('history', 'runs', 'damaged'),
      local('history show last', 'by', 'outcome', 'salvage'),
      local('salvage show $WORK/saved', 'files', 'missing', 'records'),
      run('status', 'unreadDisks'),
      local(TAKE_DISK, 'records'),
      run(`${PRODUCE} --yes`, 'records'),
    ],
  },
  {
    name: 'a salvage of a disk',
    scenario: 'diverged',
    inputs: DISK,
    before: [...SAVE, REPORT, local(TAKE_DISK)],
    steps: [local('salvage show $WORK/found', 'records'), run('salvage produce $WORK/found --yes', 'records')],
  },
  {
    name: 'a salvage that was produced',
    scenario: 'diverged',
    before: [...SAVE, run(`${PRODUCE} --yes`)],
    steps: [run(`${PRODUCE} --yes`, 'producedBefore')],
  },
  {
    name: 'a salvage that was killed while producing',
    scenario: 'diverged',
    before: [...SAVE, { ...run(`${PRODUCE} --yes`), killAt: ['Produce', 2] }],
    steps: [run(`${PRODUCE} --yes`, 'records')],
  },
  {
    name: 'a replay that was killed after it covered newer values',
    scenario: 'compacted',
    before: [...SAVE, { ...RACED, killAt: ['Produce', 3] }],
    steps: [run(`${PRODUCE} --yes --replay-rate 20MiB`, 'records')],
  },
  {
    name: 'a capture',
    scenario: 'diverged',
    before: [run('capture $WORK/capture.json')],
    steps: [local('simulate --scenario $WORK/capture.json', 'clusterId')],
  },
]
