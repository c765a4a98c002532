import type { Files, Times } from './files.js'
import { RECOVER, SAME_INCIDENT, START_1, STORED_ACCOUNT } from './guided-stories.js'
import type { ClusterEvent } from './recording.js'
import { HOST_SETTINGS } from './stage.js'
import { local, log, type Run, run, type Story } from './stories.js'

// These stories reach the brokers' hosts. Their faults have one explanation each, so that their remedies stay automatic
// when the diagnosis improves. A later build may remedy them with other changes, but must undo those of a release.

/** Broker 3 was the only replica in sync when it stopped, and broker 1 is behind. */
const stoppedLeader = {
  clusterId: 'SIMULATED-stopped-leader',
  brokers: [1, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: [
    {
      name: 't',
      config: { 'retention.ms': '-1', 'min.insync.replicas': '1' },
      partitions: [
        { partition: 0, assignment: [3, 1], leader: -1, leaderEpoch: 1, isr: [3], logs: { 1: log(4), 3: log(9) } },
      ],
    },
  ],
}

export const HOST_SCENARIOS: Readonly<Record<string, object>> = { stoppedLeader }

function hostFiles(broker: number): Files {
  const properties = [
    'process.roles=broker',
    `node.id=${broker}`,
    `log.dirs=$WORK/disks/${broker}`,
    'controller.listener.names=CONTROLLER',
    'controller.quorum.voters=100@controller.invalid:9093',
  ]
  return { [`hosts/${broker}/server.properties`]: `${properties.join('\n')}\n`, [`hosts/${broker}/server.log`]: '' }
}

const { hostPrefix, serverProperties, serverLog } = HOST_SETTINGS
const PREFIX = `--host-prefix ${hostPrefix.join(' ')}`
const HOSTS = `${PREFIX} --server-properties ${serverProperties} --server-log ${serverLog}`
const LOG_DIRS = `${PREFIX} --host-log-dirs $WORK/disks/{broker}`

const FAILED_START = [
  '[2026-01-01 03:00:00,000] INFO [BrokerServer id=3] Transition from SHUTDOWN to STARTING (kafka.server.BrokerServer)',
  '[2026-01-01 03:00:01,000] ERROR Exiting Kafka due to fatal exception during startup. (kafka.Kafka$)',
  "org.apache.kafka.common.KafkaException: Found directory $WORK/disks/3/lost+found, 'lost+found' is not in the form of topic-partition",
]

const FAILED_START_SECONDS = Date.parse('2026-01-01T03:00:01Z') / 1_000

/** The program takes a server log's age from its file, and waits after a recent failure. So each gets its entries' time. */
export function timesOfServerLogs(files: object): Times {
  const logs = Object.keys(files).filter((path) => path.endsWith('/server.log'))
  return Object.fromEntries(logs.map((path) => [path, FAILED_START_SECONDS]))
}

const INTACT = { scenario: 'stoppedLeader', inputs: hostFiles(3), disks: [3] }
const DAMAGED = {
  ...INTACT,
  damage: {
    'disks/3/lost+found/': '',
    'disks/3/cleaner-offset-checkpoint': { base64: Buffer.alloc(60).toString('base64') },
    'disks/3/t-0/partition.metadata': null,
    'hosts/3/server.log': `${FAILED_START.join('\n')}\n`,
  },
}

const INSPECT = `inspect --broker 3 ${HOSTS}`
const ON_HOSTS: Run = { line: `${RECOVER.line} ${HOSTS}` }
/** It stops where someone has to start or stop a broker. */
const UNTIL_NEEDED: Run = { ...ON_HOSTS, exit: 1 }
/** Without `--yes` it looks at the disks, and stops before the remedy. */
const LOOK: Run = { ...run(`recover ${HOSTS}`), exit: 1 }
const START_3: ClusterEvent = { startFrom: [3, '/d', '$WORK/disks/3'] }
const UNDO_REMEDY = `undo-remedy $REMEDY ${HOSTS}`

const COPIED = {
  scenario: 'deadLeader',
  inputs: { ...hostFiles(1), ...hostFiles(3) },
  disks: [1, 3],
  before: [
    run(`declare --broker 3 --disks readable --log-dir broker-3: ${HOSTS}`),
    UNTIL_NEEDED,
    run(`declare --broker 1 --disks intact --log-dir broker-1: ${HOSTS}`),
    { brokerDown: 1 },
    UNTIL_NEEDED,
  ],
}

export const HOST_STORIES: readonly Story[] = [
  {
    name: 'host options in a profile',
    ...INTACT,
    before: [run(`profiles add site ${HOSTS}`), run(`profiles add dirs ${LOG_DIRS}`)],
    steps: [
      local('profiles list', 'profiles'),
      local('inspect --broker 3 --profile site', 'clusterId', 'broker'),
      local('inspect --broker 3 --profile dirs', 'clusterId', 'broker'),
      local(`inspect --log-dir broker-3:$WORK/disks/3 ${LOG_DIRS}`, 'clusterId', 'broker'),
    ],
  },
  {
    name: 'remembered hosts',
    ...INTACT,
    before: [run(`status --host-prefix 'env BROKER_HOST={host}' --server-properties ${serverProperties}`)],
    steps: [],
  },
  {
    name: 'an inspection with faults',
    ...DAMAGED,
    before: [run(`${INSPECT} --output $WORK/inspection.json`)],
    steps: [
      run(INSPECT, 'kind', 'clusterId', 'broker'),
      run('incident import $WORK/inspection.json', 'broker', 'host', 'inspectedAt'),
    ],
  },
  {
    name: 'remedying a disk',
    ...DAMAGED,
    steps: [LOOK, run(`status ${HOSTS}`), ON_HOSTS, run(INSPECT), START_3, ON_HOSTS],
  },
  {
    name: 'a look that found faults',
    ...DAMAGED,
    before: [LOOK],
    steps: [STORED_ACCOUNT, ON_HOSTS, START_3, ON_HOSTS, SAME_INCIDENT],
  },
  {
    name: 'a remedy',
    ...DAMAGED,
    before: [UNTIL_NEEDED],
    steps: [STORED_ACCOUNT, START_3, ON_HOSTS, SAME_INCIDENT],
  },
  {
    name: 'a remedy that is undone',
    ...DAMAGED,
    before: [UNTIL_NEEDED],
    steps: [run(UNDO_REMEDY), run(`${UNDO_REMEDY} --yes`, 'broker', 'changes'), run(`${UNDO_REMEDY} --yes`)],
    endsRestored: true,
  },
  {
    name: 'a killed remedy that is undone',
    ...DAMAGED,
    before: [{ ...ON_HOSTS, killAtMove: 'cleaner-offset-checkpoint', exit: 2 }],
    steps: [run(`${UNDO_REMEDY} --yes`, 'broker', 'changes')],
    endsRestored: true,
  },
  { name: 'a copy between hosts', ...COPIED, steps: [START_1, ON_HOSTS, SAME_INCIDENT] },
  {
    name: 'a copy between hosts that is undone',
    ...COPIED,
    steps: [run(`undo-copy $COPY ${HOSTS}`), run(`undo-copy $COPY ${HOSTS} --yes`, 'broker', 'partitions')],
    endsRestored: true,
  },
]
