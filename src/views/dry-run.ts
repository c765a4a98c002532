import { type DryRun, type ForecastStep, type PartitionEffect, type Totals, worstFirst } from '../assessment/dry-run.js'
import { LONG_SAVE_SECONDS, offlineTimeText } from '../assessment/offline-time.js'
import { endsAtQuorum, type PhaseSteps, phaseOf } from '../assessment/steps/phases.js'
import { STEP_RISK_CODES, type Step } from '../assessment/steps/step.js'
import { DISK_STATE_ANSWERS, notComparedText, partitionsText } from '../assessment/steps/text.js'
import type { StepPhase } from '../assessment/steps/traits.js'
import { partitionName, someNames } from '../kafka/cluster/snapshot.js'
import { groupBy } from '../lib/groups.js'
import { brokerList, capitalized, count, counted, LOWER_BOUND, offsetsText } from '../lib/text/wording.js'
import { commandLinesOf, commandNotesOf, type DryRunPreview } from '../recovery/drive/operator.js'
import { consumersOf } from '../recovery/drive/preflight.js'
import { consumerSection, consumerSentences } from './consumers.js'
import { type Document, type ExplainedTable, facts, section, sentences, table, tableOf } from './document.js'
import type { Cell, CellRoom, Column } from './layout/columns.js'
import { span } from './layout/line.js'
import { outageSection, outageSentences, replayChoiceSentences, replaySection, saveRoomText } from './recovery-costs.js'
import { remedyDetails, remedySummary } from './remedy-plan.js'
import { RISK_WORDS, riskSentences, stepRiskText } from './risks.js'
import { type KeptNumbers, stepNumbers } from './step-numbers.js'
import { votersTable } from './voters.js'

/**
 * What is to be confirmed. The console keeps the summary on screen above the details; a terminal prints it last, next
 * to the prompt.
 */
export interface Confirmable {
  readonly summary: Document
  readonly details: Document
}

/** The summary is the head, the table and the risks. `title`: "13 steps bring 25 partitions online". */
export interface DryRunView extends Confirmable, ExplainedTable {
  readonly title: string
}

/** One step, or saves that follow each other: they truncate nothing, and would crowd out the steps that do. */
interface Row {
  readonly number: string
  readonly steps: readonly [ForecastStep, ...ForecastStep[]]
  /** How many its steps are about. */
  readonly partitions: number
  readonly isByHand: boolean
}

/** The whole path as one table, with the reason of each step and the leader of each partition. */
export function dryRunView(path: DryRunPreview, kept: KeptNumbers | null = null): DryRunView {
  const { dryRun, onHosts } = path
  const { steps, totals, assessment } = dryRun
  const numberOf = stepNumbers(assessment, kept)
  const rows = rowsOf(steps, numberOf, (step) => onHosts.get(step.id) === 'hand')
  const risksOf = (some: readonly ForecastStep[]): Document =>
    riskSentences(
      STEP_RISK_CODES.flatMap((code) => {
        const at = some.flatMap(({ step, risks }) => (risks.includes(code) ? step : []))
        return at.length === 0 ? [] : `${RISK_WORDS[code]}: ${stepRiskText(code, at, assessment)}`
      }),
    )
  const commandsOf = ({ step }: ForecastStep): Document => {
    const by = onHosts.get(step.id) ?? 'demo'
    if (typeof by === 'string') return []
    const notes = commandNotesOf(by)
    return [
      { sentence: `For step ${numberOf(step)}, this program runs:` },
      ...commandLinesOf(by).map((command) => ({ command })),
      ...sentences(notes),
    ]
  }
  const reasonOf = ({ step }: ForecastStep): Document => {
    const text = `${step.title} ${step.reason}${onHosts.get(step.id) === 'hand' ? ' You do this by hand.' : ''}`
    return facts([numberOf(step), text, step.isUrgent ? 'danger' : 'plain'])
  }
  const remedyOf = ({ step }: ForecastStep): Document => {
    const plan = path.remedies?.get(step.id)
    return plan === undefined ? [] : remedySummary(plan, `The remedy of step ${numberOf(step)}`)
  }
  const changesOf = ({ step }: ForecastStep): Document => {
    const plan = path.remedies?.get(step.id)
    return plan === undefined ? [] : section(`Changes of step ${numberOf(step)}`, remedyDetails(plan))
  }
  const effects = steps.flatMap((forecast) => forecast.effects).sort(worstFirst)
  const stepColumn: Column<PartitionEffect> = { title: 'STEP', align: 'right', cell: ({ step }) => numberOf(step) }
  const isOpen = steps.some(({ step: { action } }) => action.kind === 'declare' && action.question !== 'copy')
  const isCutShort = endsAtQuorum(steps.at(-1)?.step)
  const obstacles = path.preflight?.obstacles ?? []
  const noAmount = isCutShort ? 'not known yet' : undecidedText(dryRun)
  const amounts = [
    ...obstacles.flatMap(({ text, blocks }) => sentences([text], blocks ? 'danger' : 'warning')),
    ...totalSentences(totals, {
      noAmount,
      ...(obstacles.some(({ blocks }) => blocks) && { savedLater: 'only if you fix that' }),
    }),
    ...outageSentences(steps),
  ]
  const head = [...amounts, ...sentences([path.offline && offlineTimeText(path.offline)])]
  const room = sentences([saveRoomText(path)])
  const consumers = consumersOf(path)
  const afterKill = otherOutcome(path, risksOf)
  const onGroups = consumerSentences(consumers, path.preflight?.isRewindPlanned)
  const groupsSkipRecords = onGroups.some((block) => 'token' in block && block.token === 'danger')
  const risks = [
    ...sentences(
      [
        isOpen ? UNDECLARED_DISKS : null,
        steps.some(({ step }) => isLook(step.action)) ? UNREAD_DISKS : null,
        isCutShort ? 'The later steps and their losses are unknown until the controllers have a quorum.' : null,
      ],
      'unknown',
    ),
    ...sentences([mayReplayMore(dryRun) ? UNSHOWN_REPLAY : null], 'unknown'),
    ...risksOf(steps),
    ...(groupsSkipRecords ? onGroups : []),
    ...replayChoiceSentences(path),
    ...steps.flatMap(remedyOf),
    ...steps.flatMap(commandsOf),
    ...(afterKill.addsRisks ? afterKill.summary : []),
  ]
  const remarks = [...(groupsSkipRecords ? [] : onGroups), ...(afterKill.addsRisks ? [] : afterKill.summary), ...room]
  const details = [
    ...afterKill.details,
    ...section('Partitions, worst first', effectsTable(effects, [stepColumn])),
    ...steps.flatMap(changesOf),
    ...outageSection(steps),
    ...replaySection(path),
    ...consumerSection(consumers),
    ...section('Reasons', steps.flatMap(reasonOf)),
  ]
  const explanations = rows.map(({ number, steps: own }, row) => {
    const [{ step, totals: ofStep, effects: ofPartitions }] = own
    const brief = [
      ...own.flatMap(reasonOf),
      ...(ofPartitions.length === 0 ? [] : totalSentences(ofStep)),
      ...outageSentences(own),
      ...(step.kind === 'save' ? room : []),
      ...(step.kind === 'produce' ? replayChoiceSentences(path) : []),
      ...risksOf(own),
      ...own.flatMap(remedyOf),
      ...own.flatMap(commandsOf),
    ]
    const title = `${own.length === 1 ? 'Step' : 'Steps'} ${number}`
    const tables = [
      ...section('Partitions', effectsTable(ofPartitions)),
      ...(step.kind === 'restoreQuorum' ? votersTable(assessment.reading.snapshot.nodes) : []),
      ...own.flatMap(changesOf),
      ...outageSection(own),
      ...(step.kind === 'produce' ? replaySection(path) : []),
    ]
    return { row, title, brief, whole: [...brief, ...tables] }
  })
  const brief = risks.length > 0 ? risks : sentences(['No step has a risk that you must accept.'])
  const [one, stepTable] = [steps.length === 1, tableOf(STEP_COLUMNS, rows)]
  const online = `${one ? 'brings' : 'bring'} ${counted(totals.recovers, 'partition')} online`
  return {
    title: `${counted(steps.length, 'step')} ${totals.recovers > 0 ? online : one ? 'is left' : 'are left'}`,
    // On a small screen, the time of a short recovery matters less than a row of the table. Tab shows it.
    head: (path.offline?.seconds ?? 0) < LONG_SAVE_SECONDS ? amounts : head,
    table: stepTable,
    explanations: [
      { row: null, title: 'All steps', brief, remarks, whole: [...head, ...brief, ...remarks, ...details] },
      ...explanations,
    ],
    summary: [...head, { line: '' }, { table: stepTable }, { line: '' }, ...brief, ...remarks],
    details,
  }
}

function rowsOf(
  steps: readonly ForecastStep[],
  numberOf: (step: Step) => string,
  isByHand: (step: Step) => boolean,
): Row[] {
  const rows: Row[] = []
  for (const forecast of steps) {
    const { step } = forecast
    const earlier = step.kind === 'save' && rows.at(-1)?.steps[0].step.kind === 'save' ? rows.pop()?.steps : undefined
    const number = `${earlier === undefined ? '' : `${numberOf(earlier[0].step)}-`}${numberOf(step)}`
    const own: Row['steps'] = earlier ? [...earlier, forecast] : [forecast]
    const partitions = earlier
      ? new Set(own.flatMap((one) => one.step.partitions.map(partitionName))).size
      : step.partitions.length
    rows.push({ number, steps: own, partitions, isByHand: isByHand(step) })
  }
  return rows
}

/** What else the approval covers: the steps if brokers were killed, with the risks and commands that only they have. */
function otherOutcome(
  { dryRun, ifKilled, onHosts }: DryRunPreview,
  risksOf: (steps: readonly ForecastStep[]) => Document,
): Confirmable & { readonly addsRisks: boolean } {
  if (ifKilled === null) return { summary: [], details: [], addsRisks: false }
  const brokers = dryRun.steps.flatMap(({ step: { action } }) =>
    action.kind === 'start' && action.recoversIfKilled !== undefined ? action.broker : [],
  )
  const shown = new Set(dryRun.steps.flatMap(({ risks }) => risks))
  const isShown = (step: Step): boolean =>
    dryRun.steps.some((one) => one.step.kind === step.kind && one.step.broker === step.broker)
  const commands = ifKilled.steps.flatMap(({ step }) => {
    const by = onHosts.get(step.id) ?? 'demo'
    return typeof by === 'string' || isShown(step)
      ? []
      : [...commandLinesOf(by).map((command) => ({ command })), ...sentences(commandNotesOf(by))]
  })
  const who = brokerList(brokers.toSorted((a, b) => a - b))
  const risks = [
    ...(isWorse(ifKilled.totals, dryRun.totals) ? totalSentences(ifKilled.totals) : []),
    ...outageSentences(ifKilled.steps.filter(({ step }) => !isShown(step))),
    ...risksOf(ifKilled.steps.map((one) => ({ ...one, risks: one.risks.filter((code) => !shown.has(code)) }))),
    ...(commands.length === 0 ? [] : [{ sentence: 'For those steps, this program also runs:' }, ...commands]),
  ]
  // These steps get their numbers only if they come.
  const rows = rowsOf(
    ifKilled.steps,
    () => '',
    (step) => onHosts.get(step.id) === 'hand',
  )
  return {
    summary: [
      ...sentences([`Approving also covers the steps in case ${who} did not stop cleanly.`], 'unknown'),
      ...risks,
    ],
    addsRisks: risks.length > 0,
    details: section(`Steps if ${who} did not stop cleanly`, [{ table: tableOf(STEP_COLUMNS.slice(1), rows) }]),
  }
}

function isWorse(totals: Totals, than: Totals): boolean {
  const sizes = ({ truncated, lost, lostEntirely, unknown }: Totals) => [
    truncated,
    lost,
    lostEntirely.length,
    unknown.length,
  ]
  return sizes(totals).some((size, index) => size > (sizes(than)[index] ?? 0))
}

function mayReplayMore({ steps, totals }: DryRun): boolean {
  return totals.unknownOn.length > totals.lostOn.length && steps.every(({ step }) => step.kind !== 'produce')
}

const UNSHOWN_REPLAY = 'If a later reading finds records that the leaders lack, the run also saves and replays them.'
const UNDECLARED_DISKS =
  'This forecast assumes that the undeclared disks are intact and not mounted. Your answers can change the later steps, their order and their numbers.'
const UNREAD_DISKS = 'This forecast assumes that the disks have no fault. The look at them can add remedies and saves.'

const STEP_COLUMNS: readonly Column<Row>[] = [
  { title: '', align: 'right', cell: ({ number }) => number },
  { title: 'STEP', cut: 'end', min: 20, cell: titleCell },
  { title: 'ONLINE', align: 'right', drop: 1, cell: onlineCell },
  { title: 'TRUNCATED', align: 'right', cell: figure((totals) => amountCell(totals.truncated, totals, 'plain')) },
  { title: 'LOST', align: 'right', cell: figure((totals) => amountCell(totals.lost, totals, 'danger')) },
  {
    title: 'RISK',
    cut: 'end',
    cell({ steps, isByHand }) {
      const words = new Set(steps.flatMap(({ risks }) => risks.map((code) => RISK_WORDS[code])))
      // A small screen can cut off the sentence on this cost, and no other column has it.
      const { action } = steps[0].step
      if (action.kind === 'stop' && action.outage.unwritable.length > 0) words.add('min ISR')
      return words.size > 0
        ? span('warning', [...words].slice(0, 2).join() + (words.size > 2 ? '+' : ''))
        : isByHand
          ? 'by you'
          : ''
    },
  },
]

/** How many partitions a step brings online. The number of a stop is negative. */
function onlineCell({ steps: [{ step, totals }] }: Row): Cell {
  const offline = step.action.kind === 'stop' ? step.action.outage.offline.length : 0
  if (offline > 0) return span('warning', `-${count(offline)}`)
  return totals.recovers === 0 ? '' : count(totals.recovers)
}

/** A step that changes no log has no figures. */
function figure(cell: (totals: Totals) => Cell): (row: Row) => Cell {
  return ({ steps: [{ totals, effects }] }) => (effects.length + totals.unread.length === 0 ? '' : cell(totals))
}

function amountCell(offsets: number, { unknown, unread, lostEntirely }: Totals, token: 'plain' | 'danger'): Cell {
  if (lostEntirely.length > 0) return span('danger', 'ALL')
  const isExact = unknown.length + unread.length === 0
  if (offsets === 0) return isExact ? '0' : span('unknown', '?')
  return span(token, `${count(offsets)}${isExact ? '' : ' + ?'}`)
}

/** Titles end with their broker or partitions, which a narrow column would cut off. It gets a shorter title instead. */
function titleCell({ steps, partitions }: Row, room: CellRoom | null): Cell {
  const [{ step, replays }] = steps
  const { kind, broker } = step
  const title = step.title.replace(/\.$/, '')
  const replayed = replays.reduce((sum, { offsets }) => sum + offsets, 0)
  const short: Partial<Record<Step['kind'], string>> = {
    save: `Save records of ${counted(partitions, 'partition')}`,
    elect: `Elect ${partitions === 1 ? 'a leader' : 'leaders'} for ${counted(partitions, 'partition')}`,
    declare: `Answer a question on broker ${broker}`,
    inspect: `Read the disks of broker ${broker}`,
    remedy: `Remedy faults of broker ${broker}`,
    fix: `Fix broker ${broker} by hand`,
    giveUp: `Give up records of broker ${broker}`,
    copy: `Copy logs to broker ${broker}`,
    stop: `Stop broker ${broker}`,
    start: `Start broker ${broker}`,
    disableUnclean: 'Switch unclean election off',
  }
  if (replayed > 0) return `Replay up to ${counted(replayed, 'record')}`
  const isWhole = steps.length === 1 && title.length <= (room?.width ?? title.length)
  return span(step.isUrgent ? 'danger' : 'plain', isWhole ? title : (short[kind] ?? title))
}

function isLook(action: Step['action']): boolean {
  return action.kind === 'inspect' && action.look !== undefined
}

/** Why a path that truncates no known offset may still truncate many. Null: its leaders and their logs are known. */
function undecidedText({ steps, totals }: DryRun): string | null {
  const actions = steps.map(({ step }) => step.action)
  const differing = actions.reduce((sum, action) => sum + (action.kind === 'save' ? action.offsets : 0), 0)
  const difference = differing === 0 ? '' : `; the logs that were read differ by ${offsetsText(differing)}`
  if (actions.some((action) => action.kind === 'declare' && action.question in DISK_STATE_ANSWERS))
    return `not known until the disks are declared${difference}`
  if (actions.some(({ kind }) => kind === 'inspect')) return `not known until the disks are read${difference}`
  const hasUnreadLeader = ({ recovers, leader, unknownOn }: PartitionEffect): boolean =>
    recovers && (leader === null || unknownOn.includes(leader))
  const isOpen =
    totals.unknown.length > 0 && (differing > 0 || steps.some(({ effects }) => effects.some(hasUnreadLeader)))
  return isOpen ? `not known until the brokers return${difference}` : null
}

interface TotalWords {
  /** When the steps save what is not saved yet. Absent: the table shows it. */
  readonly savedLater?: string
  /** Stands for "nothing" where no offset is known to be truncated. */
  readonly noAmount?: string | null
}

/** Truncated means removed from a log. Lost means truncated and not saved, or on no disk any more. Total losses come first. */
export function totalSentences(totals: Totals, { savedLater, noAmount = null }: TotalWords = {}): Document {
  const { truncated, committed, countedBefore, savedBySteps, lost, lostEntirely, unknown, unread } = totals
  const isOpen = unknown.length + unread.length + lostEntirely.length > 0
  const share = (offsets: number): string => (offsets === truncated ? 'all' : count(offsets))
  const ofThese = committed === 0 ? '' : ` (${committed < truncated ? 'at least ' : ''}${share(committed)} committed)`
  const amount = `${isOpen ? 'At least ' : ''}${offsetsText(truncated)} ${truncated === 1 ? 'is' : 'are'} truncated${ofThese}`
  const saved =
    lost > 0 ? '' : savedBySteps === 0 ? ', and all are saved already' : savedLater ? '' : ', and all are saved'
  const nothing = `Nothing is truncated${isOpen ? ' in the logs that were read' : ''}.`
  const later = savedBySteps > 0 && savedLater ? ` Of these, ${share(savedBySteps)} will be saved ${savedLater}.` : ''
  const earlier = `A change of leader left ${share(countedBefore)} of these behind, so the incident summary has counted them.`
  return [
    ...sentences([lostEntirely.length === 0 ? null : `ALL records of ${someNames(lostEntirely)} are LOST.`], 'danger'),
    ...(truncated === 0 && noAmount !== null
      ? sentences([`How much is truncated is ${noAmount}.`], 'unknown')
      : sentences([truncated === 0 ? nothing : `${amount}${saved}.${later}`, countedBefore === 0 ? null : earlier])),
    ...sentences(
      [
        lost === 0
          ? null
          : `No step saves ${lost === truncated ? 'them' : `${count(lost)} of them`}, so they are LOST.`,
      ],
      'danger',
    ),
    ...sentences(
      [
        unknown.length === 0 ? null : `The loss in ${partitionsText(unknown)} is unknown: ${unknownCause(totals)}.`,
        unread.length === 0 ? null : notComparedText(totals.unreadOn, unread),
      ],
      'unknown',
    ),
  ]
}

function unknownCause({ unknownOn, lostOn, tornOn }: Totals): string {
  const unread = unknownOn.filter((broker) => !lostOn.includes(broker) && !tornOn.includes(broker))
  const causes = [
    lostOn.length > 0 && `the data of ${brokerList(lostOn)} is lost`,
    tornOn.length > 0 && `logs of ${brokerList(tornOn)} are damaged`,
    unread.length > 0 && `the logs of ${brokerList(unread)} have not been read`,
  ]
  return causes.filter(Boolean).join(', and ')
}

/** One row for what a step does to each partition. `before`: columns that stand before the others. */
export function effectsTable(
  effects: readonly PartitionEffect[],
  before: readonly Column<PartitionEffect>[] = [],
): Document {
  const causes = [
    effects.some(({ truncated, unknownOn }) => truncated > 0 && unknownOn.length > 0) && 'a log is unread or lost',
    effects.some(({ committed, truncated }) => committed < truncated) && 'more may be committed than the replicas show',
  ].filter(Boolean)
  const legend = causes.length === 0 ? null : `${LOWER_BOUND.legend}: ${causes.join(', and ')}.`
  return [...table([...before, ...EFFECT_COLUMNS], effects), ...sentences([legend], 'muted')]
}

const EFFECT_COLUMNS: readonly Column<PartitionEffect>[] = [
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
  {
    title: 'COMMITTED',
    align: 'right',
    drop: 1,
    // A high watermark lags, so the other truncated offsets may be committed too.
    cell: (effect) => `${part(effect.committed, effect)}${effect.committed < effect.truncated ? ' + ?' : ''}`,
  },
  { title: 'SAVED', align: 'right', cell: (effect) => part(effect.truncated - effect.lost, effect) },
  {
    title: 'LOST',
    align: 'right',
    cell: (effect) => {
      const { lost, isLostEntirely, unknownOn } = effect
      if (isLostEntirely) return span('danger', 'ALL')
      if (lost > 0) return span('danger', `${count(lost)}${unknownOn.length === 0 ? '' : ' + ?'}`)
      return unknownOn.length === 0 ? part(0, effect) : span('unknown', '?')
    },
  },
]

function part(offsets: number, { truncated, unknownOn }: PartitionEffect): string {
  return truncated === 0 ? '-' : offsets === truncated && unknownOn.length === 0 ? 'all' : count(offsets)
}

export function phaseName(phase: StepPhase): string {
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
