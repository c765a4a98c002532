import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { isPlanned } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import { changedSince } from '../../../src/assessment/plan/stale.js'
import type { PartitionEvidence, ReplicaLog, ReplicaRead } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { ACCEPTABLE_CODES } from '../../../src/kafka/replication/planning-context.js'
import { acceptableAsLeader, predictedWinner } from '../../../src/kafka/replication/predicted-winner.js'
import { rankReplicas } from '../../../src/kafka/replication/rank.js'
import { lossUnder } from '../../kafka/replication/loss-under.js'
import { type OfflinePartition, offlinePartitions } from '../../recovery/evidences.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'

const CONTEXT = planningContext(
  new Map([
    [1, 'up'],
    [2, 'up'],
    [3, 'up'],
    [4, 'down'],
  ]),
)
const log = (broker: number, end: number) =>
  replicaLog(broker, { logStartOffset: 0, logEndOffset: end, epochs: [[2, 0]] })
const EVIDENCE: PartitionEvidence = {
  state: {
    topic: 'orders',
    topicId: 'id',
    partition: 0,
    leader: null,
    leaderEpoch: 4,
    replicas: [4, 1, 2, 3],
    isr: [],
    elr: [4],
    lastKnownElr: [4],
    offlineReplicas: [4],
  },
  replicas: [notRead(4, 'down'), log(1, 80), log(2, 100), notRead(3, 'late')],
  readAt: new Date(0),
}
const decided = planPartition(EVIDENCE, { ...CONTEXT, accepted: new Set(['unread']) })
if (!isPlanned(decided)) throw new Error(decided.reason)
const PLAN = decided

const withState = (differing: Partial<PartitionState>) => ({ ...EVIDENCE, state: { ...EVIDENCE.state, ...differing } })
const withReplica = (replica: PartitionEvidence['replicas'][number]) => ({
  ...EVIDENCE,
  replicas: EVIDENCE.replicas.map((old) => (old.broker === replica.broker ? replica : old)),
})

// Each reason for dropping a partition right before a write.
describe('changed since the plan', () => {
  it('is nothing where nothing changed', () => {
    expect(PLAN.designatedLeader).toBe(2)
    expect(changedSince(PLAN, EVIDENCE, CONTEXT)).toBeNull()
  })

  it.each<[string, PartitionEvidence, RegExp]>([
    ['a leader', withState({ leader: 4 }), /broker 4 leads it by now/],
    [
      'the log of another replica, which would lose records now',
      withReplica(replicaLog(1, { logStartOffset: 0, logEndOffset: 90, epochs: [[1, 0]] })),
      /log of broker 1 ended at 80, and ends at 90/,
    ],
    [
      'a log read for the first time, which would lose records',
      withReplica(replicaLog(3, { logStartOffset: 0, logEndOffset: 90, epochs: [[1, 0]] })),
      /broker 3 was unread, and would lose records/,
    ],
    [
      'a log that starts below its epochs by now (its broker was killed after DeleteRecords)',
      withReplica(replicaLog(1, { logStartOffset: 0, logEndOffset: 80, epochs: [[2, 60]] })),
      /leader epochs of broker 1's log were known for all records, and are now known only for the newest/,
    ],
    ['another topic of that name', withState({ topicId: 'other' }), /created again: its id was id, and is other/],
    ['the leader epoch', withState({ leaderEpoch: 5 }), /leader epoch was 4, and is 5/],
    ['the ISR, where another one wins by it', withState({ isr: [1] }), /now elect broker 1 instead of broker 2/],
    ['the ELR, where another one wins by it', withState({ elr: [4, 1] }), /now elect broker 1 instead of broker 2/],
    ['the ELR, no longer reported', withState({ elr: null }), /one of brokers 2, 1 and 3 \(its ELR is unknown\)/],
    [
      'the last known ELR, where another one wins by it',
      withState({ elr: [], lastKnownElr: [1] }),
      /now elect broker 1 instead of broker 2/,
    ],
    ['the replicas', withState({ replicas: [1, 2, 3] }), /replicas were \[4, 1, 2, 3\], now \[1, 2, 3\]/],
    ['the chosen replica, offline', withState({ offlineReplicas: [4, 2] }), /broker 2 cannot be elected any more/],
    ['the end of the chosen log', withReplica(log(2, 99)), /log of broker 2 ended at 100, and ends at 99/],
    [
      'the epoch of the chosen log',
      withReplica({ ...log(2, 100), lastWrittenEpoch: { kind: 'epoch', epoch: 3 } }),
      /last epoch of broker 2 was 2, and is 3/,
    ],
    ['the chosen log unreadable', withReplica(notRead(2, 'connection')), /broker 2 cannot be elected any more/],
    ['a better one', withReplica(log(3, 101)), /broker 3 now ranks higher/],
    [
      'a broker that was down is up, and its log cannot be read',
      {
        ...withReplica(notRead(4, 'connection')),
        state: { ...EVIDENCE.state, elr: [], lastKnownElr: [], offlineReplicas: [] },
      },
      /^broker 4 was down and is up now, and its log was not read: broker 4: connection$/,
    ],
  ])('%s', (_, now, reason) => {
    const brokers = new Map([...CONTEXT.brokers, [4, now.state.offlineReplicas.includes(4) ? 'down' : 'up'] as const])
    expect(changedSince(PLAN, now, { ...CONTEXT, brokers })).toMatch(reason)
  })

  it('a reassignment under way', () => {
    expect(changedSince(PLAN, EVIDENCE, { ...CONTEXT, reassigning: new Set(['orders-0']) })).toMatch(/reassignment/)
  })

  it('the winner, when a broker with a role is back before the metadata of the partition shows it', () => {
    const evidence = withState({ offlineReplicas: [] })
    const planned = { ...PLAN, evidence }
    const brokers = new Map([...CONTEXT.brokers, [4, 'up' as const]])
    expect(changedSince(planned, evidence, { ...CONTEXT, brokers })).toBe(
      'Kafka would now elect broker 4 instead of broker 2',
    )
  })

  it('a broker that came up after the logs were read', () => {
    const evidence = withState({ elr: [], lastKnownElr: [], offlineReplicas: [] })
    const brokers = new Map([...CONTEXT.brokers, [4, 'up' as const]])
    expect(changedSince(PLAN, evidence, { ...CONTEXT, brokers })).toBe(
      'broker 4 was down and is up now, and its log was not read',
    )
  })

  it('not a log that its broker showed while it was fenced, and that loses the same now', () => {
    const older = replicaLog(4, { logStartOffset: 0, logEndOffset: 90, epochs: [[1, 0]] })
    const fenced = new Map([...CONTEXT.brokers, [4, 'fenced' as const]])
    const then = withReplica({ ...notRead(4, 'fenced'), shown: older })
    const state = { ...then.state, elr: [], lastKnownElr: [] }
    const planned = planPartition(
      { ...then, state },
      { ...CONTEXT, brokers: fenced, accepted: new Set(ACCEPTABLE_CODES) },
    )
    if (!isPlanned(planned)) throw new Error(planned.reason)
    expect(planned.loss.perReplica).toMatchObject([{ broker: 1 }, { broker: 4, offsets: 90 }])
    const now = { ...withReplica(older), state: { ...state, offlineReplicas: [] } }
    const brokers = new Map([...CONTEXT.brokers, [4, 'up' as const]])
    expect(changedSince(planned, now, { ...CONTEXT, brokers })).toBeNull()
  })

  it('not the order of the assignment: that is our own doing', () => {
    expect(changedSince(PLAN, withState({ replicas: [...PLAN.electionOrder] }), CONTEXT)).toBeNull()
  })

  it.each<[string, PartitionEvidence, Partial<typeof CONTEXT>]>([
    ['roles of brokers that are down', withState({ isr: [4], elr: [], lastKnownElr: [] }), {}],
    ['the last known ELR, where it decides nothing', withState({ lastKnownElr: [1] }), {}],
    ['another replica, offline', withState({ offlineReplicas: [4, 1] }), {}],
    ['another replica, online again and unread', withState({ offlineReplicas: [] }), {}],
    ['another log, unread now', withReplica(notRead(1, 'late')), {}],
    ['another log, refused now', withReplica(notRead(1, 'connection')), {}],
    ['a log that was late, refused now', withReplica(notRead(3, 'connection')), {}],
    ['another log, shorter now: it loses nothing either way', withReplica(log(1, 70)), {}],
    ['another log, empty now', withReplica(replicaLog(1, { logStartOffset: 0, logEndOffset: 0, epochs: [] })), {}],
    [
      'a broker that froze: fenced, its replica offline, its log unread',
      { ...withReplica(notRead(1, 'fenced')), state: { ...EVIDENCE.state, offlineReplicas: [4, 1] } },
      { brokers: new Map([...CONTEXT.brokers, [1, 'fenced' as const]]) },
    ],
  ])('not %s', (_, now, context) => {
    expect(changedSince(PLAN, now, { ...CONTEXT, ...context })).toBeNull()
  })

  it('not a worse one that is read by now, nor its head or its history', () => {
    expect(changedSince(PLAN, withReplica(log(3, 100)), CONTEXT)).toBeNull()
    expect(changedSince(PLAN, withReplica({ ...log(2, 100), epochs: [] }), CONTEXT)).toBeNull()
  })

  // Both ways: nothing that changes choice, winner or loss passes, and nothing else stops an election.
  it('is exactly what changes the choice, the predicted winner or the loss, or brings back an unreadable log', async () => {
    const seen = { held: 0, choice: 0, winner: 0, loss: 0, unread: 0 }
    await fc.assert(
      fc.property(offlinePartitions(), offlinePartitions(), fc.array(fc.boolean()), (then, other, kept) => {
        const planned = planPartition(then.evidence, { ...then.context, accepted: new Set(ACCEPTABLE_CODES) })
        if (!isPlanned(planned) || planned.byHand) return
        const { evidence, context } = laterThan(then, other, kept)
        const stale = changedSince(planned, { ...evidence, replicas: evidence.replicas.map(short) }, context)
        const effect = effectOn(planned, evidence, context)
        seen[effect ?? 'held'] += 1
        if (effect !== null) expect(stale, effect).not.toBeNull()
        // A log that lost something and is another one now: without its history nothing proves that it loses the same.
        else if (stale !== null) expect(lostSomethingThatChanged(planned, evidence), stale).toBe(true)
      }),
      { numRuns: 1000 },
    )
    for (const [what, times] of Object.entries(seen)) expect(times, what).toBeGreaterThan(what === 'unread' ? 1 : 10)
  })

  it('is nothing for any plan made of the same evidence, read without history', async () => {
    await fc.assert(
      fc.property(offlinePartitions(), fc.option(fc.nat(2)), ({ evidence, context }, byHand) => {
        const accepting = { ...context, accepted: new Set(ACCEPTABLE_CODES) }
        const choice = byHand === null ? undefined : ({ designatedLeader: byHand, by: 'hand' } as const)
        const planned = planPartition(evidence, accepting, choice)
        fc.pre(isPlanned(planned))
        if (!isPlanned(planned)) return
        expect(changedSince(planned, { ...evidence, replicas: evidence.replicas.map(short) }, context)).toBeNull()
      }),
    )
  })
})

function short(replica: ReplicaRead): ReplicaRead {
  return replica.kind === 'read' ? { ...replica, epochs: replica.epochs.slice(-1) } : replica
}

/** The same partition later: each broker is as before, or in the state and with the log that it has in the other one. */
function laterThan(then: OfflinePartition, other: OfflinePartition, kept: readonly boolean[]): OfflinePartition {
  const { replicas: order } = then.evidence.state
  const from = (broker: number) => (kept[order.indexOf(broker)] === true ? other : then)
  const rolesFrom = kept[order.length] === true ? other : then
  const { isr, elr, lastKnownElr } = rolesFrom.evidence.state
  return {
    evidence: {
      ...then.evidence,
      state: {
        ...then.evidence.state,
        ...{ isr, elr, lastKnownElr },
        offlineReplicas: order.filter((broker) => from(broker).evidence.state.offlineReplicas.includes(broker)),
      },
      replicas: order.map((id) => from(id).evidence.replicas.find(({ broker }) => broker === id)!),
    },
    context: {
      ...then.context,
      brokers: new Map(order.map((broker) => [broker, from(broker).context.brokers.get(broker)!])),
    },
  }
}

/** Worked out from whole histories, as planning does: what of the plan is another thing now; null: nothing. */
function effectOn(
  planned: PlannedPartition,
  now: PartitionEvidence,
  context: PlanningContext,
): 'choice' | 'winner' | 'loss' | 'unread' | null {
  const { designatedLeader, electionOrder, method, loss } = planned
  const best = rankReplicas(now, context).eligible[0]
  const logThen = logOf(planned.evidence, designatedLeader)
  if (best?.broker !== designatedLeader) return 'choice'
  if (!sameLog(best, logThen)) return 'choice'
  const order = method === 'reorder' ? electionOrder : now.state.replicas
  const winner = predictedWinner(now.state, order, acceptableAsLeader(now.state, context.brokers))
  if (winner.kind !== 'broker' || winner.broker !== designatedLeader) return 'winner'
  // What was read before counts where nothing is read now.
  const known = now.state.replicas.flatMap((id) => logOf(now, id) ?? logOf(planned.evidence, id) ?? [])
  const { perReplica } = lossUnder(logThen!, known, now.state.replicas)
  const before = new Map(loss.perReplica.map((one) => [one.broker, one]))
  const different = perReplica.some(({ broker, offsets, ranges }) => {
    const old = before.get(broker)
    // Unread before, of unknown epochs now: the loss stays unknown.
    if (old === undefined) return offsets !== null && offsets > 0
    return old.offsets !== offsets || JSON.stringify(old.ranges) !== JSON.stringify(ranges)
  })
  if (different) return 'loss'
  const wasAway = new Set(
    planned.evidence.replicas.flatMap((one) =>
      one.kind === 'notRead' && ['down', 'fenced', 'offlineLogDir'].includes(one.cause) ? [one.broker] : [],
    ),
  )
  const isBack = now.replicas.some(
    (one) => one.kind === 'notRead' && ['connection', 'late'].includes(one.cause) && wasAway.has(one.broker),
  )
  return isBack ? 'unread' : null
}

function lostSomethingThatChanged({ evidence, loss }: PlannedPartition, now: PartitionEvidence): boolean {
  return now.replicas.some((log) => {
    const old = logOf(evidence, log.broker)
    const lost = loss.perReplica.find(({ broker }) => broker === log.broker)?.offsets
    return log.kind === 'read' && old !== null && lost !== 0 && !sameLog(log, old)
  })
}

function logOf({ replicas }: PartitionEvidence, id: number): ReplicaLog | null {
  const log = replicas.find(({ broker }) => broker === id)
  return log?.kind === 'read' ? log : null
}

function sameLog(a: ReplicaLog, b: ReplicaLog | null): boolean {
  return a.logEndOffset === b?.logEndOffset && JSON.stringify(a.lastWrittenEpoch) === JSON.stringify(b.lastWrittenEpoch)
}
