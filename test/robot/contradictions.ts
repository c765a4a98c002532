import type { Assessment } from '../../src/assessment/assessment.js'
import { comparisonIn } from '../../src/assessment/comparison/comparison.js'
import { checkStarts } from '../../src/assessment/comparison/starts.js'
import type { Draft } from '../../src/assessment/plan/draft.js'
import { planOf } from '../../src/assessment/plan-of.js'
import type { Step } from '../../src/assessment/steps/step.js'
import type { Verdict } from '../../src/assessment/steps/verdicts.js'
import { planToJson } from '../../src/election/files/plan-json.js'
import { type Declaration, declarationAppliesToNextStart } from '../../src/incident/detectors/declarations.js'
import type { BrokerSeenEmpty } from '../../src/incident/detectors/seen-empty.js'
import { partitionName, type TopicPartition } from '../../src/kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../../src/kafka/replication/planning-context.js'
import { notNowText } from '../../src/views/plan.js'

/** What one view says of an offline partition. It says nothing of what is left out. */
interface Claim {
  readonly view: string
  readonly verdict?: string | undefined
  readonly leader?: number | null
  /** Brokers that it says are worth waiting for. */
  readonly awaited?: readonly number[]
  /** Brokers that it says must not start as they are. */
  readonly blocked?: readonly number[]
}

/** Where a view of `shown` contradicts the steps of `advised`, one line each. The two differ only to test this check. */
export function contradictions(advised: Assessment, draft: Draft, shown = advised): string[] {
  const offline = advised.reading.snapshot.partitions.filter(({ leader }) => leader === null)
  return offline.flatMap((state) => {
    const name = partitionName(state)
    const verdict = shown.verdicts.of(state)
    if (verdict === undefined) return [`${name}: no verdict`]
    const judge = judgeOf(advised, name)
    const claims = [...claimsOf(shown, verdict), ...choiceClaims(verdict, draft)]
    return claims.flatMap((claim) => judge(claim).map((what) => `${name}, ${claim.view}: ${what}`))
  })
}

/** It reads the steps and what is remembered of the disks alone, and never a verdict. */
function judgeOf({ steps, incident }: Assessment, name: string): (claim: Claim) => string[] {
  const own = steps.filter(({ partitions }) => partitions.some((one) => partitionName(one) === name))
  const first = own.find(({ kind }) => ['elect', 'start', 'stop', 'copy', 'recreate', 'chooseLeader'].includes(kind))
  const isAsked = own.slice(0, first && own.indexOf(first)).some(asksAboutLogs)
  const mayDoubt = first?.accept.some((code) => (ACCEPTABLE_CODES as readonly string[]).includes(code)) === true
  const verdicts: Record<string, readonly string[]> = {
    elect: mayDoubt ? ['ready', 'undecided'] : ['ready'],
    start: own.at(-1)?.kind === 'chooseLeader' ? ['waiting', 'held'] : ['waiting'],
    recreate: ['undecided'],
  }
  const fitting = isAsked ? ['undecided'] : (verdicts[first?.kind ?? ''] ?? ['held'])
  const leaders = first?.action.kind === 'elect' && !isAsked ? first.action.leaders : []
  const elected = leaders.find((one) => partitionName(one) === name)?.leader ?? null
  const lost = (incident.remembered.declarations ?? [])
    .filter((fact) => declarationAppliesToNextStart(fact) && fact.logDir === null && fact.disks !== 'intact')
    .filter((fact) => !hasLedSinceEmptied(fact, incident.remembered.seenEmpty, name))
    .map(({ broker }) => broker)
  const starting = steps.filter(({ kind, state }) => kind === 'start' && state === 'ready').map(({ broker }) => broker)
  return ({ verdict, leader, awaited = [], blocked = [] }) => [
    ...(verdict === undefined || fitting.includes(verdict) ? [] : [`${verdict}, but the step is ${first?.id}`]),
    ...(leader === undefined || elected === null || leader === elected ? [] : [`leader ${leader}, not ${elected}`]),
    ...awaited.filter((id) => lost.includes(id)).map((id) => `awaits broker ${id}, which returns no record`),
    ...blocked.filter((id) => starting.includes(id)).map((id) => `forbids the start of broker ${id}`),
  ]
}

/** A broker that has led on its new disk returns with whatever it has taken since, although it is declared emptied. */
function hasLedSinceEmptied(fact: Declaration, seen: readonly BrokerSeenEmpty[], name: string): boolean {
  const epochIn = (logs: readonly (TopicPartition & { leaderEpoch: number })[] | null) =>
    logs?.find((log) => partitionName(log) === name)?.leaderEpoch ?? Number.NaN
  const empty = seen
    .filter(({ broker }) => broker === fact.broker)
    .flatMap((one) => [...one.partitions, ...one.elected])
  return fact.disks === 'emptied' && epochIn(fact.lastLed) > epochIn(empty)
}

function asksAboutLogs({ action }: Step): boolean {
  return action.kind === 'declare' && (action.question === 'returned' || action.question === 'copy')
}

function choiceClaims({ state, choice }: Verdict, draft: Draft): Claim[] {
  const made = draft.entries.get(partitionName(state))?.choice
  if (made?.kind !== 'leader' || choice?.kind === 'outdated') return []
  return [{ view: 'the draft', leader: made.planned.designatedLeader }]
}

function claimsOf(assessment: Assessment, verdict: Verdict): Claim[] {
  const { state, kind, leader, waitsFor, replicas } = verdict
  const { capabilities } = assessment.reading
  // A partition may wait for an emptied broker, if no other can bring it back.
  const hasOther = replicas.some(({ access, log }) => access === 'live' && log !== null && log.logEndOffset > 0)
  const own = { view: 'the verdict', verdict: kind, leader, awaited: waitsFor !== null && hasOther ? [waitsFor] : [] }
  const { evidence } = verdict
  if (evidence === undefined || capabilities == null) return [own]

  const compared = { comparison: comparisonIn(assessment, evidence), starts: checkStarts(assessment, state) }
  const isAsDeclared = (broker: number, disk: string) =>
    disk === 'old' || compared.starts.filter((start) => start.broker === broker).length === 1

  const request = { strategy: 'rank', method: 'auto', accepted: new Set<never>() } as const
  const { plan } = planOf(assessment, capabilities, { kind: 'named', partitions: [state] }, request, 'plan')
  const json = planToJson(plan)
  const warnings = plan.partitions.flatMap((planned) => planned.warnings.map(({ text }) => text)).join('; ')
  const promising = /brokers? ([\d, and]+) cannot be elected now (?:\([^)]*\) )?and (?:probably )?holds? more/g
  const isElectedNow = plan.partitions.length > 0 && notNowText(plan.partitions) === null
  return [
    own,
    {
      view: 'Compare',
      leader: compared.comparison.chosen,
      awaited: compared.comparison.replicas.filter(({ isAwaited }) => isAwaited).map(({ broker }) => broker),
      blocked: compared.starts
        .filter(({ broker, disk, objections }) => objections.length > 0 && isAsDeclared(broker, disk))
        .map(({ broker }) => broker),
    },
    { view: 'plan --json', verdict: [...json.partitions, ...json.skipped][0]?.verdict ?? 'no verdict' },
    {
      view: 'plan',
      verdict: isElectedNow && kind !== 'undecided' ? 'ready' : undefined,
      awaited: [...warnings.matchAll(promising)].flatMap(([, ids]) => ids!.match(/\d+/g)!.map(Number)),
    },
  ]
}
