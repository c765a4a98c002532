import { type DryRun, type ForecastStep, type PartitionEffect, type Totals, worstFirst } from '../assessment/dry-run.js'
import { type Phase, type PhaseSteps, phaseOf } from '../assessment/steps/phases.js'
import { STEP_CODES, type Step } from '../assessment/steps/step.js'
import { ANSWERS, partitionsText } from '../assessment/steps/text.js'
import { partitionName, someNames } from '../kafka/cluster/snapshot.js'
import { groupBy } from '../lib/groups.js'
import { brokerList, capitalized, count, counted, offsetsText } from '../lib/text/wording.js'
import { argvsOf, type PathPreview } from '../recovery/drive/operator.js'
import { type Document, type Fact, facts, section, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'
import { riskSentences, stepRiskText } from './risks.js'
import { type KeptNumbers, stepNumbers } from './step-numbers.js'

/**
 * What is to be confirmed. The console keeps the summary on screen above the details; a terminal prints it last, next
 * to the prompt.
 */
export interface Confirmable {
  readonly summary: Document
  readonly details: Document
}

const UNREAD_DISKS = 'This assumes that the disks have no fault. The look at them can add remedies and saves.'

/** The whole path, with the reason of each step and the leader of each partition. */
export function dryRunView({ dryRun, onHosts }: PathPreview, kept: KeptNumbers | null = null): Confirmable {
  const { steps, totals, assessment } = dryRun
  const numbers = new Map(steps.map(({ step }) => [step, stepNumbers(assessment, kept)(step)]))
  const width = String(assessment.done.length + steps.length).length
  const stepBlocks = (forecast: ForecastStep): Document => {
    const { step } = forecast
    const by = onHosts.get(step.id) ?? 'demo'
    const how = by === 'demo' ? null : by === 'hand' ? 'You do this by hand.' : 'Your profile runs:'
    const figures = figuresText(forecast)
    const lines = facts(
      [(numbers.get(step) ?? '').padEnd(width), step.title, step.isUrgent ? 'danger' : 'title'],
      ['', step.reason],
      figures === null ? null : ['', figures, forecast.totals.lost > 0 ? 'danger' : 'warning'],
      how === null ? null : ['', how],
    )
    return typeof by === 'string' ? lines : [...lines, ...argvsOf(by).map((command) => ({ command }))]
  }
  const effects = steps.flatMap((forecast) => forecast.effects).sort(worstFirst)
  const stepColumn: Column<PartitionEffect> = {
    title: 'STEP',
    align: 'right',
    cell: ({ step }) => numbers.get(step) ?? '',
  }
  const risks = STEP_CODES.filter((code) => steps.some((forecast) => forecast.risks.includes(code))).map((code) => {
    const at = steps.flatMap(({ step, risks: own }) => (own.includes(code) ? step : []))
    const where = at.map((step) => numbers.get(step)).join(', ')
    return `${at.length === 1 ? 'Step' : 'Steps'} ${where}: ${stepRiskText(code, at, assessment)}`
  })
  const isOpen = steps.some(({ step: { action } }) => action.kind === 'declare' && action.question !== 'copy')
  const last = steps.at(-1)?.step
  const isCutShort = last?.kind === 'restoreQuorum' || last?.id.startsWith('wait-fenced') === true
  return {
    summary: [
      ...facts(
        dryRun.assessment.view.snapshot.partitions.every(({ leader }) => leader !== null) && totals.recovers === 0
          ? null
          : ['Recovers', counted(totals.recovers, 'partition')],
        ...totalFacts(totals, { noAmount: isCutShort ? 'not known yet' : undecidedText(dryRun) }),
      ),
      ...riskSentences(risks),
      ...sentences(
        [
          isOpen ? 'This assumes that undeclared disks are intact, and none of them is mounted.' : null,
          steps.some(({ step }) => isLook(step.action)) ? UNREAD_DISKS : null,
          isCutShort ? 'The later steps and their losses are unknown until the controllers have a quorum.' : null,
        ],
        'unknown',
      ),
    ],
    details: [
      ...section('Steps', steps.flatMap(stepBlocks)),
      ...section('Leaders, worst first', table([stepColumn, ...EFFECT_COLUMNS], effects)),
    ],
  }
}

function isLook(action: Step['action']): boolean {
  return action.kind === 'inspect' && action.look !== undefined
}

/** Why a path that truncates no known offset may still truncate many. Null: its leaders and their logs are known. */
function undecidedText({ steps, totals }: DryRun): string | null {
  const actions = steps.map(({ step }) => step.action)
  const differing = actions.reduce((sum, action) => sum + (action.kind === 'save' ? action.offsets : 0), 0)
  const difference = differing === 0 ? '' : `; the logs that were read differ by ${offsetsText(differing)}`
  if (actions.some((action) => action.kind === 'declare' && action.question in ANSWERS))
    return `not known until the disks are declared${difference}`
  if (actions.some(isLook)) return `not known until the disks are read${difference}`
  const hasUnreadLeader = ({ recovers, leader, unknownOn }: PartitionEffect): boolean =>
    recovers && (leader === null || unknownOn.includes(leader))
  const isOpen =
    totals.unknown.length > 0 && (differing > 0 || steps.some(({ effects }) => effects.some(hasUnreadLeader)))
  return isOpen ? `not known until the brokers return${difference}` : null
}

/** "Recovers 9; truncates 1,083: 1,000 saved, 83 LOST; unknown in 2 partitions." Null: the step has no figures. */
function figuresText({ totals, replays }: ForecastStep): string | null {
  const { recovers, truncated, lost, unknown, lostEntirely } = totals
  const replayed = replays.reduce((sum, { offsets }) => sum + offsets, 0)
  if (replayed > 0) return `Replays up to ${counted(replayed, 'record')} of ${partitionsText(replays)}.`
  if (recovers + truncated + unknown.length === 0) return null
  const saved = lost === 0 ? 'all saved' : `${count(truncated - lost)} saved, ${count(lost)} LOST`
  const parts = [
    recovers > 0 && `recovers ${counted(recovers, 'partition')}`,
    lostEntirely.length > 0 && `LOSES ALL of ${partitionsText(lostEntirely)}`,
    truncated > 0 && `truncates ${offsetsText(truncated)}, ${saved}`,
    truncated + unknown.length + lostEntirely.length === 0 && 'truncates nothing',
    unknown.length > 0 && `loss unknown in ${partitionsText(unknown)}`,
  ]
  return `${capitalized(parts.filter(Boolean).join('; '))}.`
}

interface TotalWords {
  /** How the steps save what is not saved yet. */
  readonly savedLater?: string
  /** Stands for "nothing" where no offset is known to be truncated. */
  readonly noAmount?: string | null
}

/** Total losses come first. */
export function totalFacts(
  totals: Totals,
  { savedLater = 'by the steps', noAmount = null }: TotalWords,
): (Fact | null)[] {
  const { truncated, truncatedIn, committed, savedAlready, savedBySteps, lost, lostEntirely, unknown } = totals
  const isOpen = unknown.length + lostEntirely.length > 0
  const ofThese = committed === 0 ? '' : `; ${committed === truncated ? 'all' : count(committed)} committed`
  const amount = `${isOpen ? 'at least ' : ''}${offsetsText(truncated)} in ${counted(truncatedIn, 'partition')}${ofThese}`
  const nothing: Fact =
    noAmount === null
      ? ['Truncates', isOpen ? 'nothing in the logs that were read' : 'nothing']
      : ['Truncates', noAmount, 'unknown']
  const { countedBefore } = totals
  const earlier = `${countedBefore === truncated ? 'all' : count(countedBefore)} of them: an earlier election has left them behind`
  const saved = [
    savedAlready > 0 && (savedAlready === truncated ? 'all of them' : `${count(savedAlready)} already`),
    savedBySteps > 0 && `${savedBySteps === truncated ? 'all of them,' : count(savedBySteps)} ${savedLater}`,
  ].filter(Boolean)
  return [
    lostEntirely.length === 0 ? null : ['LOSES ALL', `records of ${someNames(lostEntirely)}`, 'danger'],
    truncated === 0 ? nothing : ['Truncates', amount],
    countedBefore === 0 ? null : ['Not new', earlier],
    saved.length === 0 ? null : ['Saved', saved.join('; ')],
    lost === 0 ? null : ['LOST', `${offsetsText(lost)}, which no step saves`, 'danger'],
    unknown.length === 0
      ? null
      : ['Unknown', `${partitionsText(unknown)} may lose more: ${unknownCause(totals)}`, 'unknown'],
  ]
}

function unknownCause({ unknownOn, lostOn }: Totals): string {
  const unread = unknownOn.filter((broker) => !lostOn.includes(broker))
  const causes = [
    lostOn.length > 0 && `the data of ${brokerList(lostOn)} is lost`,
    unread.length > 0 && `the logs of ${brokerList(unread)} are not read`,
  ]
  return causes.filter(Boolean).join(', and ')
}

/** One row for what a step does to a partition. */
export const EFFECT_COLUMNS: readonly Column<PartitionEffect>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  {
    title: 'LEADER',
    align: 'right',
    cell: ({ leader }) => String(leader ?? 'best'),
  },
  {
    title: 'TRUNCATED',
    align: 'right',
    cell: ({ truncated, isLostEntirely, unknownOn }) => {
      if (isLostEntirely) return span('danger', 'ALL')
      if (unknownOn.length === 0) return count(truncated)
      return span('unknown', truncated === 0 ? 'unknown' : `${count(truncated)} + ?`)
    },
  },
  { title: 'COMMITTED', align: 'right', drop: 1, cell: (effect) => part(effect.committed, effect) },
  { title: 'SAVED', align: 'right', cell: (effect) => part(effect.truncated - effect.lost, effect) },
  {
    title: 'LOST',
    align: 'right',
    cell: (effect) => (effect.lost > 0 ? span('danger', count(effect.lost)) : part(0, effect)),
  },
]

function part(offsets: number, { truncated }: PartitionEffect): string {
  return truncated === 0 ? '-' : offsets === truncated ? 'all' : count(offsets)
}

export function phaseName(phase: Phase): string {
  return capitalized(phase)
}

/** "[Restore] Step 14: Start broker 2." `number` null: the operator has seen none. */
export function phasedTitle(step: Step, number: string | null): string {
  return `[${phaseName(phaseOf(step))}] ${number === null ? '' : `Step ${number}: `}${step.title}`
}

/** What the steps of each kind are counted as. */
const NOUNS: Readonly<Record<string, readonly [one: string, many: string]>> = {
  declare: ['question', 'questions'],
  inspect: ['disk reading', 'disk readings'],
  remedy: ['remedy', 'remedies'],
  save: ['save', 'saves'],
  elect: ['election', 'elections'],
  start: ['start', 'starts'],
  stop: ['stop', 'stops'],
  restoreQuorum: ['start of a voter', 'starts of voters'],
  copy: ['copy', 'copies'],
}

/** What is left of a phase, or else what was done in it: the title of one step, or "2 elections, 3 starts". */
export function phaseSummary({ left, done }: PhaseSteps): string {
  const steps = (left.length > 0 ? left : done).filter(({ kind }, _, all) => kind !== 'wait' || all.length === 1)
  if (steps.length < 2) return steps[0]?.title.replace(/\.$/, '') ?? (left.length > 0 ? 'waiting' : 'nothing to do')
  const kinds = groupBy(steps, ({ kind }) => NOUNS[kind])
  return [...kinds].map(([nouns, same]) => counted(same.length, ...(nouns ?? ['other step', 'other steps']))).join(', ')
}
