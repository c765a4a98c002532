import { outcomeOfStart, type StartOutcome } from '../../incident/detectors/if-started.js'
import { maybeElectedUncleanly, topicsOf, uncleanTopicsLines } from '../../incident/detectors/unclean-elections.js'
import { hasNoQuorum } from '../../incident/observe-nodes.js'
import type { Voter } from '../../incident/record.js'
import type { SeenBroker } from '../../incident/seen-placements.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  hasRole,
  type PartitionState,
  partitionName,
  type TopicConfig,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { neededInSync } from '../../kafka/replication/in-sync.js'
import { acceptableAsLeader, predictedWinner } from '../../kafka/replication/predicted-winner.js'
import { effectOfReturn, isHarmful } from '../../kafka/replication/return-effect.js'
import { counted } from '../../lib/text/wording.js'
import { countVoters, endsQuorum, votersOf } from '../steps/quorum-rules.js'
import { CONTROLLER_ONLY } from '../steps/text.js'
import type { AffectedPartition } from './affected-partitions.js'

/** What stopping a broker, and starting it with the directory emptied, does. By topic, then partition. */
export interface RestartImpact {
  readonly broker: number
  /** It is away already: what that takes has happened. */
  readonly away: boolean
  /** While it is away: without a leader, and it is in ISR, ELR or last known ELR. Empty while it is up. */
  readonly mayBringBack: readonly TopicPartition[]
  /** No leader while it is away: no one else is in sync with what only its good directories hold. */
  readonly goesOffline: readonly TopicPartition[]
  /** Among those, and among the partitions without a leader: the only complete copy that is alive is on its good directories. */
  readonly onlyCopy: readonly TopicPartition[]
  /** Another in-sync replica takes over. */
  readonly changesLeader: readonly TopicPartition[]
  /** Keeps a leader, and comes below min.insync.replicas: producers with acks=all are refused. */
  readonly underMinIsr: readonly TopicPartition[]
  /** Unknown: the configuration of their topics was not read. */
  readonly minIsrUnknown: readonly TopicPartition[]
  /** Before the stop: which topics to switch unclean elections off for, and the commands. One line each; none where no such election can follow. */
  readonly uncleanFirst: readonly string[]
  readonly quorum: QuorumImpact
  /** Whether the failed directory holds the metadata log. Null: not known. */
  readonly metadataLog: boolean | null
  /** What becomes of partitions whose emptied replica Kafka would make leader when it starts again. */
  readonly emptiedLeads: readonly (TopicPartition & { readonly outcome: StartOutcome })[]
  /** Null: go ahead, in the order of the steps. Else one line: why not. */
  readonly noGoAhead: string | null
}

type QuorumImpact =
  /** It is no controller, or (ZooKeeper mode) there is no quorum. */
  | { readonly kind: 'none' }
  | {
      readonly kind: 'member'
      readonly voters: number
      readonly caughtUp: number
      readonly needed: number
      readonly falls: boolean
    }
  /** It may be a controller; whether the quorum holds without it is not known. */
  | { readonly kind: 'unknown'; readonly reason: string }

export interface ImpactInput {
  readonly broker: number
  readonly path: string
  readonly snapshot: ClusterSnapshot
  /** Those whose replica is or was in the directory. Where it has failed, it is lost to them already, and not counted again. */
  readonly affected: readonly AffectedPartition[]
  /** Of every topic that the broker is in sync for. */
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  readonly config: SeenBroker | null
  /** As the incident record has them. */
  readonly voters?: readonly Voter[] | undefined
}

export function restartImpact({
  broker,
  path,
  snapshot,
  affected,
  topicConfigs,
  config,
  voters,
}: ImpactInput): RestartImpact {
  const brokers = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  const lost = lostAlready(broker, path, snapshot, affected)
  const away = brokers.get(broker) !== 'up'
  const impact = {
    mayBringBack: snapshot.partitions
      .filter((state) => away && state.leader === null && hasRole(broker, state))
      .map(({ topic, partition }): TopicPartition => ({ topic, partition })),
    goesOffline: [] as TopicPartition[],
    onlyCopy: [] as TopicPartition[],
    changesLeader: [] as TopicPartition[],
    underMinIsr: [] as TopicPartition[],
    minIsrUnknown: [] as TopicPartition[],
  }
  if (!away) {
    for (const state of snapshot.partitions) {
      if (lost.has(partitionName(state)) || !state.replicas.includes(broker)) continue
      const { topic, partition } = state
      for (const effect of withoutBroker(broker, state, brokers, topicConfigs))
        impact[effect].push({ topic, partition })
    }
  }
  const uncleanly = maybeElectedUncleanly(new Set([broker]), snapshot.partitions, { brokers, topicConfigs })
  const quorum = quorumImpact(broker, snapshot, config, voters)
  const metadataLog = config === null ? null : config.metadataLogDir === path
  const context = { brokers: new Map([...brokers, [broker, 'down' as const]]), topicConfigs }
  const emptiedLeads = affected.flatMap((one) => {
    const { evidence, state } = one
    if (evidence === null || state.leader !== null) return []
    const wipes = (['clean', 'unclean'] as const).some((stop) => {
      const effect = effectOfReturn(evidence, { broker, stop, disk: 'emptied' }, context)
      return effect.kind === 'leads' && effect.broker === broker && isHarmful(effect, evidence)
    })
    const { topic, partition } = state
    return wipes ? [{ topic, partition, outcome: outcomeOfStart(evidence, broker, 'new', context) }] : []
  })
  return {
    broker,
    away,
    ...impact,
    uncleanFirst: uncleanTopicsLines(topicsOf(uncleanly), snapshot.brokers),
    quorum,
    metadataLog,
    emptiedLeads,
    noGoAhead: whyNoGoAhead(broker, path, away, hasNoQuorum(snapshot) ? 'lost' : quorum, metadataLog),
  }
}

/**
 * What a stop takes from no one any more: all of a directory that is not online; of one that is back (an emptied leader), or was taken out of log.dirs,
 * only what has no leader: the broker serves the rest again.
 */
function lostAlready(
  broker: number,
  path: string,
  { logDirs }: ClusterSnapshot,
  affected: readonly AffectedPartition[],
): ReadonlySet<string> {
  const own = logDirs?.filter((dir) => dir.broker === broker) ?? []
  const served = own.length > 0 && own.every((dir) => dir.path !== path || dir.state === 'online')
  return new Set(
    affected.filter(({ state }) => !served || state.leader === null).map(({ state }) => partitionName(state)),
  )
}

type Effect = 'goesOffline' | 'onlyCopy' | 'changesLeader' | 'underMinIsr' | 'minIsrUnknown'

function withoutBroker(
  broker: number,
  state: PartitionState,
  brokers: ReadonlyMap<number, BrokerState>,
  topicConfigs: ReadonlyMap<string, TopicConfig>,
): Effect[] {
  const acceptable = acceptableAsLeader(state, brokers)
  const others = state.isr.filter((id) => id !== broker)
  if (state.leader === null) {
    const alive = state.replicas.filter(acceptable)
    return alive.length === 1 && alive[0] === broker ? ['onlyCopy'] : []
  }
  if (!state.isr.includes(broker)) return []
  if (others.length === 0) {
    // An ELR member that is alive may lead then; one that was not reported is not counted on.
    const winner = predictedWinner(
      { isr: [], elr: state.elr ?? [], lastKnownElr: [] },
      state.replicas,
      (id) => id !== broker && acceptable(id),
      topicConfigs.get(state.topic)?.uncleanLeaderElection === true ? 'unclean' : 'touch',
    )
    return winner.kind === 'broker' ? ['changesLeader', 'onlyCopy'] : ['goesOffline', 'onlyCopy']
  }
  const effects: Effect[] = state.leader === broker ? ['changesLeader'] : []
  const minimum = neededInSync(state, topicConfigs)
  if (minimum === null) effects.push('minIsrUnknown')
  else if (others.length < minimum && state.isr.length >= minimum) effects.push('underMinIsr')
  return effects
}

function quorumImpact(
  broker: number,
  snapshot: ClusterSnapshot,
  config: SeenBroker | null,
  known: ImpactInput['voters'],
): QuorumImpact {
  const { quorum, problems } = snapshot
  const isVoter = quorum?.voters.some(({ id }) => id === broker) ?? null
  if (isVoter === false || (isVoter === null && config !== null && !config.processRoles.includes('controller'))) {
    return { kind: 'none' }
  }
  if (quorum === null) {
    const why =
      problems.find(({ code }) => code === 'noQuorum')?.text ?? 'DescribeQuorum was not answered or is not allowed'
    return { kind: 'unknown', reason: why }
  }
  if (quorum.voters.some(({ caughtUp }) => caughtUp === undefined)) {
    return { kind: 'unknown', reason: 'which controllers are alive was not reported' }
  }
  const voters = votersOf(snapshot, known)
  const { running, needed } = countVoters(voters)
  return { kind: 'member', voters: voters.size, caughtUp: running.length, needed, falls: endsQuorum(voters, broker) }
}

function whyNoGoAhead(
  broker: number,
  path: string,
  away: boolean,
  quorum: QuorumImpact | 'lost',
  metadataLog: boolean | null,
): string | null {
  if (metadataLog === true) {
    return `No go-ahead: ${path} holds the metadata log of broker ${broker} (metadata.log.dir). This is no repair of a data directory: follow Kafka's documentation for the loss of a metadata log, with the controllers first`
  }
  if (away) return null
  if (quorum === 'lost')
    return `No go-ahead: the controllers have no quorum, and broker ${broker} would not start again. Bring the quorum back first`
  if (quorum.kind === 'member' && quorum.falls) {
    return `No go-ahead: broker ${broker} is one of ${counted(quorum.voters, 'controller')}, ${quorum.caughtUp} of them alive, and ${quorum.needed} are needed: without it nothing can be elected. Bring back another controller first, or let recover restart this one as a controller only. ${CONTROLLER_ONLY.replace(/\.$/, '')}`
  }
  return null
}
