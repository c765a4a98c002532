import { worldOf } from '../../../src/assessment/steps/world.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { partition, snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'

const once = { count: 1, isCrashLoop: false, isLoading: false, cause: null }
export const NODES = {
  looping: { process: 'starting', phase: 'launched', restarts: { ...once, count: 5, isCrashLoop: true } },
  booted: { process: 'starting', phase: 'running', restarts: null },
  launched: { process: 'stopped', phase: 'launched', restarts: null },
  restarted: { process: 'starting', phase: 'launched', restarts: once },
  loading: { process: 'starting', phase: 'launched', restarts: { ...once, isLoading: true } },
  controller: { process: 'controller', phase: 'running', restarts: null },
  held: { process: 'stopped', phase: 'stopped', restarts: null },
} as const

/** The world of a blackout of combined nodes, whose ids count from 1. */
export function blackoutOf(progress: object, ...kinds: (keyof typeof NODES)[]) {
  const isUnfenced = kinds.filter((kind) => kind === 'controller').length < 2
  const nodes = kinds.map((kind, index) => ({
    ...NODES[kind],
    id: index + 1,
    host: null,
    name: null,
    marks: [],
    isVoter: true,
    isBroker: true,
    isUnfenced,
    isFencedSoon: isUnfenced,
    isCurrent: true,
    log: { epoch: 1, offset: 9, isDamaged: false },
    problem: null,
    metadataDir: null,
    rolesFile: null,
  }))
  const partitions = [partition({ replicas: [1, 2, 3], offlineReplicas: [1, 2, 3] })]
  const topicConfigs = new Map([
    ['orders', { uncleanLeaderElection: false, minInsyncReplicas: null, cleanupPolicy: null, remoteStorage: null }],
  ])
  const snapshot = { ...snapshotOf({ brokers: nodes.map(({ id }) => [id, 'down']), partitions }), nodes, topicConfigs }
  const reading = { ...observedNight(snapshot, []).reading, supervised: new Map(nodes.map((node) => [node.id, node])) }
  return worldOf(reading, { remembered: NOTHING_REMEMBERED, progress: { ...NO_PROGRESS, ...progress } })
}
