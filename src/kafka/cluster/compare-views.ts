import { systemClock } from '../../lib/clock.js'
import { answeredWithin } from '../../lib/deadline.js'
import { type BrokerView, isBehind, leaderEpochsIn, newestView } from './broker-views.js'
import { type MetadataRead, readMetadata } from './read-metadata.js'
import type { QuorumRead } from './read-quorum.js'
import type { ClusterSession } from './session.js'
import { type Broker, isUnderReplicated, type ReadProblem } from './snapshot.js'

// Each broker answers Metadata from its own copy of the cluster's metadata, its view. A broker that is cut off from the
// controller keeps serving an old view. This file compares the views, and picks the source: the broker to read from.

/** A broker answers Metadata from memory. The first choice of a source waits less, since it also asks dead brokers. */
const ANSWER_MS = { choice: 500, comparison: 3_000 }
/** A view that is behind counts as stale once it has not changed for `unchanged` rounds of `ms` each. */
const ROUNDS = { ms: 250, unchanged: 12 }
/** Maximum partitions that each broker is asked for. */
const COMPARED_PARTITIONS = 1_000

/**
 * Makes the session read from the broker with the newest metadata, normally the controller. In ZooKeeper mode no
 * request shows how old a broker's metadata is, and a broker that has lost ZooKeeper keeps its last copy forever.
 */
export async function chooseSourceInZookeeperMode(session: ClusterSession): Promise<void> {
  const known = await session.knownBrokers()
  const ids = known.filter((id) => !session.views.stale.has(id))
  if (known.length < 2) return
  const views = await readViews(session, ids, [], true, ANSWER_MS.choice)
  session.views.source = newestView(views, session.views.source)?.broker ?? null
}

/**
 * Names the brokers whose view is stale. If `source`, which gave `metadata`, is one of them, the session reads from
 * another broker from now on. While the views agree, this costs one small request for each broker.
 *
 * A healthy broker lags too for a moment after each change. So a broker that is behind is asked again, and is cleared
 * as soon as its view changes. There is no wait for one that was stale before, or that is fenced and lags in the
 * quorum.
 */
export async function compareViews(
  session: ClusterSession,
  { source, metadata, quorum }: { source: number | null; metadata: MetadataRead; quorum: QuorumRead },
  brokers: readonly Broker[],
): Promise<ReadProblem[]> {
  const running = brokers.filter(({ state, error }) => (state === 'up' || state === 'fenced') && error === null)
  const ids = running.map(({ id }) => id)
  if (ids.length < 2 || quorum.kind === 'noQuorum') return []
  const lagging = running.filter(({ id }) => quorum.kind === 'read' && quorum.behind.has(id))
  // An outage is read often, so skip the comparison as long as the quorum shows that all brokers have caught up.
  const isOutage = metadata.topics.some(({ partitions }) => partitions.some(({ leader }) => leader === null))
  const hasDoubt = lagging.length + session.views.stale.size > 0 || running.some(({ state }) => state === 'fenced')
  if (quorum.kind === 'read' && isOutage && !hasDoubt) return []

  const topics = comparedTopics(metadata)
  const read = () => readViews(session, ids, topics, quorum.kind === 'notOffered', ANSWER_MS.comparison)
  const first = await read()
  if (first.length < 2) {
    return [{ code: 'unreadable', broker: null, text: 'no second broker confirmed the metadata in time' }]
  }
  const needsNoWait = ({ broker }: BrokerView): boolean =>
    session.views.stale.has(broker) || lagging.some(({ id, state }) => id === broker && state === 'fenced')
  let [views, suspects] = [first, first]
  for (let round = 0; ; round++) {
    const newest = newestView(views, source)
    suspects = suspects.filter((before) => {
      const now = views.find(({ broker }) => broker === before.broker)
      return now !== undefined && newest !== undefined && isBehind(now, newest) && !isBehind(before, now)
    })
    if (round === ROUNDS.unchanged || suspects.every(needsNoWait)) {
      session.views.stale = new Set(suspects.map(({ broker }) => broker))
      if (suspects.length > 0 || quorum.kind !== 'notOffered') {
        session.views.source = suspects.length > 0 ? (newest?.broker ?? null) : null
      }
      return suspects.map(({ broker }) => staleProblem(broker, quorum))
    }
    await systemClock.sleep(ROUNDS.ms)
    views = await read()
  }
}

function staleProblem(broker: number, { kind }: QuorumRead): ReadProblem {
  const peer = kind === 'notOffered' ? 'ZooKeeper and the controller' : 'the controllers'
  const text = `Broker ${broker} gives its clients stale metadata. Check its connection to ${peer}.`
  return { code: 'staleView', broker, text }
}

/** Chooses the topics to compare, as Metadata has no smaller unit. Those out of sync changed last, so they go first. */
function comparedTopics({ topics }: MetadataRead): string[] {
  const changed = topics.filter(({ partitions }) =>
    partitions.some((state) => state.leader === null || isUnderReplicated(state)),
  )
  const names: string[] = []
  let room = COMPARED_PARTITIONS
  for (const { name, partitions } of new Set([...changed, ...topics])) {
    if (partitions.length > room) continue
    room -= partitions.length
    names.push(name)
  }
  return names
}

/** The views of those brokers that answer in time. */
async function readViews(
  session: ClusterSession,
  ids: readonly number[],
  topics: readonly string[],
  namesController: boolean,
  withinMs: number,
): Promise<BrokerView[]> {
  const clusterId = await session.clusterId()
  const views = ids.map(async (broker) => {
    const link = session.connections.link(broker)
    const read = link && (await answeredWithin(withinMs, readMetadata(link, topics, session.requestTimeoutMs)))
    if (read?.clusterId !== clusterId) return []
    const alive = read.brokers.flatMap(({ id }) => (session.notOnListener.has(id) ? [] : id)).sort((a, b) => a - b)
    return { broker, alive, controller: namesController ? read.controller : null, leaderEpochs: leaderEpochsIn(read) }
  })
  return (await Promise.all(views)).flat()
}
