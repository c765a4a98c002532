import type { Assessment } from '../../assessment/assessment.js'
import {
  acceptText,
  admittedPlan,
  confirmedName,
  type ElectionTerms,
  electionTerms,
  electText,
  type IsAccepted,
  missingAcknowledgements,
  type PolicyGround,
  refusedText,
} from '../../assessment/plan/election-policy.js'
import type { Plan, PlannedPartition } from '../../assessment/plan/plan.js'
import type { Planned } from '../../assessment/plan-of.js'
import { lostLogsOf } from '../../assessment/plan-of.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import { capitalized } from '../../lib/text/wording.js'
import { cutBrokers, cutsRecords, expectedSalvage } from '../../salvage/take/expected-salvage.js'
import { notReadTexts, onlyOnDisksLines, willBeCutText } from '../../salvage/take/saving-words.js'
import { beforeElectionLines } from '../../views/text/advice-text.js'
import { clusterHeading } from '../../views/text/cluster-heading.js'
import { planDetails, planSummary } from '../../views/text/plan-text.js'
import { readAnywayWords } from '../../views/text/taken-text.js'
import { askedLines, refusedLines, unacceptedLines, wantedLines } from '../../views/text/terms-text.js'
import type { AcceptOption, RecoveryOptions } from '../options/recovery.js'
import type { SalvageBeforeOption } from '../options/salvage.js'
import { confirm, confirmPart, refuseWithoutTerminal } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { Output } from '../process/output.js'
import type { Connected } from './connected.js'
import { refuseElection } from './elect.js'
import { guideFor } from './guide-session.js'

/** `guide` absent: the steps were shown above an earlier election of the same command. */
export type PlannedToConfirm = Planned & { readonly guide?: Assessment }

/** What electing a plan wants, and what of it the command line has given already. */
export interface Terms extends ElectionTerms {
  readonly isAccepted: IsAccepted
}

/**
 * What electing wants.
 * `lost`: logs that are known to be lost, beside those that were seen empty.
 */
export function termsOf(
  { plan, guide }: Pick<Planned, 'plan' | 'guide'>,
  { accept = [] }: AcceptOption,
  {
    tool = 'kafka-recovery',
    lost = new Map(),
  }: { readonly tool?: PolicyGround['tool']; readonly lost?: PolicyGround['lost'] } = {},
): Terms {
  const ground = { alarms: guide.view.alarms, lost: lostLogsOf(guide, lost), tool }
  const given = new Set<string>(accept)
  return {
    ...electionTerms(plan, ground),
    isAccepted: (code, { warnings }) =>
      given.has(code) || warnings.some(({ overruled, byHand }) => overruled === code && byHand !== true),
  }
}

/** Whether what is cut is saved first. */
export interface Saving {
  /** Null: it is not. */
  readonly folder: string | null
  /** What would save it. */
  readonly howToSave: string
  /** Brokers that are read although a log directory of theirs has failed. */
  readonly readAnyway?: readonly number[]
}

export function savingOf({
  salvage,
  readFailingBroker = [],
}: Pick<SalvageBeforeOption, 'salvage' | 'readFailingBroker'>): Saving {
  return { folder: salvage ?? null, howToSave: '--salvage DIR saves them', readAnyway: readFailingBroker }
}

/** "601 offsets on broker 1 will be cut: saved first to DIR", and which brokers are not read for it. */
async function noteCut(
  { output, interruption }: CommandContext,
  { cluster }: Pick<Connected, 'cluster'>,
  { partitions }: Plan,
  { folder, howToSave, readAnyway = [] }: Saving,
): Promise<void> {
  for (const line of onlyOnDisksLines(partitions)) output.note(line)
  if (!cutsRecords(partitions)) return
  const asked = folder === null ? [] : cutBrokers(partitions).filter((broker) => !readAnyway.includes(broker))
  const answers = await interruption.whileReading(
    Promise.all(asked.map(async (broker) => [broker, await readReadingDanger(cluster, broker)] as const)),
  )
  const dangers = new Map(answers.flatMap(([broker, danger]) => (danger === null ? [] : [[broker, danger] as const])))
  const expected = expectedSalvage(partitions, dangers)
  output.note(capitalized(willBeCutText(expected, folder, howToSave)))
  for (const text of notReadTexts(expected, howToReadAnyway)) output.note(text)
}

function howToReadAnyway(brokers: readonly number[]): string {
  return `you add ${readAnywayWords(brokers).join(' ')}`
}

function noteSteps(output: Output, guide: Assessment | undefined): void {
  if (guide !== undefined) for (const line of beforeElectionLines(guide, output.stderrColumns)) output.note(line)
}

/** What an operator sees who elects without being asked: the danger, what is elected, what that loses, what is left out. On stderr. */
export async function noteWhatWillBeDone(
  context: CommandContext,
  connected: Pick<Connected, 'cluster'>,
  { guide }: PlannedToConfirm,
  plan: Plan,
  saving: Saving,
): Promise<void> {
  const { output } = context
  noteSteps(output, guide)
  if (plan.partitions.length === 0) return
  for (const line of planSummary(plan)) output.note(line)
  await noteCut(context, connected, plan, saving)
}

/**
 * Shows what would be elected and has it confirmed: each acknowledgement, then the whole. Without a terminal --yes stands for the text of the whole,
 * and --accept for the acknowledgements. Throws where it is not confirmed.
 *
 * @returns what may be elected: the rest is skipped with its code
 */
export async function confirmElection(
  context: CommandContext,
  connected: Connected,
  planned: PlannedToConfirm,
  terms: Terms,
  options: RecoveryOptions,
  {
    yes,
    all,
    more,
    saving,
    whileDown = null,
  }: {
    readonly yes: boolean
    readonly all: boolean
    readonly more: readonly string[]
    readonly saving: Saving
    /** The broker under repair, which has to be down. */
    readonly whileDown?: number | null
  },
): Promise<Plan> {
  const { output } = context
  const { plan, snapshot, guide } = planned
  if (yes || !output.canAsk) {
    const admitted = admittedPlan(plan, terms, terms.isAccepted)
    await noteWhatWillBeDone(context, connected, planned, admitted, saving)
    for (const line of yes ? unacceptedLines(terms, all) : wantedLines(terms, all)) output.note(line)
    if (!yes) refuseWithoutTerminal(context)
    return admitted
  }
  const width = output.stderrColumns
  output.note(clusterHeading(snapshot, connected.name, connected.readOnly))
  for (const line of more) output.note(line)
  for (const line of planDetails(plan, { width, all }, terms)) output.note(line)
  for (const line of refusedLines(terms)) output.note(line)
  noteSteps(output, guide)
  const admitted = await askForAcknowledgements(context, plan, terms, all)
  // The totals stand right above the question.
  for (const line of planSummary(admitted)) output.note(line)
  if (admitted.partitions.length > 0) {
    await noteCut(context, connected, admitted, saving)
    await confirm(context, electText(admitted.partitions.length, confirmedName(connected.name, plan.clusterId)), false)
    await refuseWhatBegan(context, connected, { ...planned, plan: admitted }, options, whileDown)
  }
  return admitted
}

/**
 * An operator who was asked may have taken minutes: an alarm that began meanwhile, a lost quorum or another run's journal refuses as much as one that was
 * there before the question. What changed in a partition itself is looked at again right before each write.
 */
export async function refuseWhatBegan(
  { interruption }: CommandContext,
  connected: Connected,
  planned: Planned,
  options: RecoveryOptions,
  whileDown: number | null,
  since = 'since the question was asked',
): Promise<void> {
  const reading = guideFor(connected, { durationMs: options.recoveryDurationMs, previous: planned.guide })
  const { snapshot, alarms } = (await interruption.whileReading(reading)).view
  await refuseElection({ ...planned, snapshot }, connected, options, whileDown)
  const { refused } = electionTerms(planned.plan, { alarms, lost: new Map(), tool: 'kafka-recovery' })
  const text = refusedText(refused)
  if (text !== null) throw new CliError(EXIT.refused, `${since} ${text}; nothing was sent`)
}

/** One text for each code that is not accepted yet; a partition that one answer leaves out wants no further one. */
async function askForAcknowledgements(context: CommandContext, plan: Plan, terms: Terms, all: boolean): Promise<Plan> {
  const typed = new Set<string>()
  const leftOut = new Set<PlannedPartition>()
  for (const { code, partitions } of missingAcknowledgements(terms, terms.isAccepted)) {
    const asked = partitions.filter((planned) => !leftOut.has(planned))
    if (asked.length === 0) continue
    const wanted = { code, partitions: asked }
    for (const line of askedLines(wanted, all)) context.output.note(line)
    if (await confirmPart(context, acceptText(code, asked.length))) typed.add(code)
    else for (const planned of asked) leftOut.add(planned)
  }
  return admittedPlan(plan, terms, (code, planned) => typed.has(code) || terms.isAccepted(code, planned))
}
