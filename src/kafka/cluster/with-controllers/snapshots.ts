import type { SnapshotOptions } from '../cluster.js'
import type { ControllerFacts } from '../controllers/facts.js'
import { keepSame } from '../same-reads.js'
import { type ClusterSnapshot, INTERNAL_TOPICS, type ReadProblem, type TopicConfig } from '../snapshot.js'
import { type ControllersAnswer, troubleOf } from './controller-reads.js'
import type { Outage } from './sources.js'

/** The brokers' snapshot with what the controllers add. Facts and problems of an earlier answer are dropped. */
export function withFacts(snapshot: ClusterSnapshot, answer: ControllersAnswer): ClusterSnapshot {
  const { controllers: _earlier, ...rest } = snapshot
  const controllers = factsOf(answer)
  return {
    ...rest,
    ...(controllers === null ? {} : { controllers }),
    topicConfigs: withOwnUnclean(snapshot.topicConfigs, controllers),
    problems: [...snapshot.problems.filter(({ code }) => code !== 'controllers'), ...problemsOf(troubleOf(answer))],
  }
}

/** Controllers whose cluster is unconfirmed give no facts: they may be those of another. */
export function factsOf(answer: ControllersAnswer): ControllerFacts | null {
  return typeof answer === 'string' || answer.clusterId === null ? null : answer.facts
}

/** Where a topic has only a broker's default, the controllers elect by their own. */
export function withOwnUnclean(
  configs: ReadonlyMap<string, TopicConfig>,
  facts: ControllerFacts | null,
): ReadonlyMap<string, TopicConfig> {
  const uncleanLeaderElection = facts?.uncleanLeaderElection ?? null
  if (uncleanLeaderElection === null) return configs
  const replaced = [...configs].flatMap(([topic, { uncleanLeaderElectionOfBroker, ...config }]) =>
    uncleanLeaderElectionOfBroker === true ? [[topic, { ...config, uncleanLeaderElection }] as const] : [],
  )
  return replaced.length === 0 ? configs : new Map<string, TopicConfig>([...configs, ...replaced])
}

/** The cluster as the metadata log describes it. */
export async function snapshotOf(
  { clusterId, read, image, brokers, isConfirmed }: Outage,
  { logDirs, previous }: Pick<SnapshotOptions, 'logDirs' | 'previous'>,
): Promise<ClusterSnapshot> {
  const what = brokers.every(({ state }) => state === 'down') ? 'Every broker is down' : 'No broker answers'
  const doubt = `no broker of cluster ${clusterId} has registered the bootstrap servers' addresses, so no other is tried: check the cluster id, or name only the controllers`
  const readAt = new Date()
  return {
    clusterId,
    simulated: clusterId.startsWith('SIMULATED'),
    controller: read.active,
    readAt,
    brokers,
    partitions: await keepSame(previous?.partitions ?? [], image.partitions),
    internalTopics: INTERNAL_TOPICS,
    logDirs: logDirs ? [] : null,
    topicConfigs: image.topicConfigs,
    quorum: read.quorum,
    controllerHeardAt: readAt,
    controllers: read.facts,
    problems: [
      { code: 'fromControllers', broker: null, text: `${what}. This state comes from the controllers.` },
      ...problemsOf(troubleOf(read)),
      ...problemsOf(isConfirmed ? null : doubt),
    ],
  }
}

function problemsOf(text: string | null): ReadProblem[] {
  return text === null ? [] : [{ code: 'controllers', broker: null, text }]
}
