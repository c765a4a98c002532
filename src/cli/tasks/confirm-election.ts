import type { Assessment } from '../../assessment/assessment.js'
import {
  confirmedName,
  type ElectionTerms,
  electionTerms,
  electText,
  type IsAccepted,
  type PolicyGround,
} from '../../assessment/plan/election-policy.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Planned } from '../../assessment/plan-of.js'
import { lostLogsOf } from '../../assessment/plan-of.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import { capitalized } from '../../lib/text/wording.js'
import type { Election } from '../../recovery/drive/election.js'
import type { Operator } from '../../recovery/drive/operator.js'
import { cutBrokers, cutsRecords, expectedSalvage } from '../../salvage/take/expected-salvage.js'
import { notReadTexts, onlyOnDisksLines, willBeCutText } from '../../salvage/take/saving-words.js'
import { beforeElectionLines } from '../../views/text/advice-text.js'
import { clusterHeading } from '../../views/text/cluster-heading.js'
import type { TextLine } from '../../views/text/lines.js'
import { planDetails, planSummary } from '../../views/text/plan-text.js'
import { readAnywayWords } from '../../views/text/taken-text.js'
import { askedLines, refusedLines, unacceptedLines, wantedLines } from '../../views/text/terms-text.js'
import type { AcceptOption } from '../options/recovery.js'
import { confirm, confirmPart } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import type { Connected } from './connected.js'

/** What electing a plan wants, and what of it the command line has given already. */
export interface Terms extends ElectionTerms {
  readonly isAccepted: IsAccepted
}

/**
 * What electing wants.
 * `lost`: logs that are known to be lost, beside those that were seen empty.
 */
export function termsOf(
  { plan, assessment }: Pick<Planned, 'plan' | 'assessment'>,
  { accept = [] }: AcceptOption,
  {
    tool = 'kafka-recovery',
    lost = new Map(),
  }: { readonly tool?: PolicyGround['tool']; readonly lost?: PolicyGround['lost'] } = {},
): Terms {
  const ground = { alarms: assessment.view.alarms, lost: lostLogsOf(assessment, lost), tool }
  const given = new Set<string>(accept)
  return {
    ...electionTerms(plan, ground),
    isAccepted: (code, { warnings }) =>
      given.has(code) || warnings.some(({ overruled, byHand }) => overruled === code && byHand !== true),
  }
}

interface DialogOptions {
  readonly yes?: boolean
  readonly all?: boolean
  /** Lines for above the plan. */
  readonly opening: readonly string[]
  readonly assessment: Assessment
}

/**
 * Answers the questions of an election on the command line, after showing on stderr what each is about. Without a
 * terminal --yes stands for the election's phrase, and --accept for those of the risks. A wrong text throws.
 */
export function electionDialog(
  context: CommandContext,
  connected: Connected,
  { plan: whole, snapshot, terms, saving }: Election,
  { yes = false, all = false, opening, assessment }: DialogOptions,
): Operator['confirm'] {
  const { output } = context
  const note = (lines: readonly TextLine[]): void => {
    for (const line of lines) output.note(line)
  }
  const isAsked = !yes && output.canAsk
  let isShown = false
  return async (request) => {
    if (!isShown) {
      if (isAsked) {
        note([clusterHeading(snapshot, connected.name, connected.readOnly), ...opening])
        note([...planDetails(whole, { width: output.stderrColumns, all }, terms), ...refusedLines(terms)])
      }
      note(beforeElectionLines(assessment, output.stderrColumns))
      isShown = true
    }
    if (request.kind === 'risk' && isAsked) {
      note(askedLines(request.wanted, all))
      return (await confirmPart(context, request.phrase)) ? 'yes' : 'skip'
    }
    if (request.kind !== 'election') return 'skip'
    const { plan } = request
    const elected = plan.partitions.length
    // The totals stand right above the question.
    if (isAsked || elected > 0) note(planSummary(plan))
    if (elected > 0) note(await cutLines(context, connected, plan, saving))
    if (!isAsked) note(yes ? unacceptedLines(terms, all) : wantedLines(terms, all))
    if (!isAsked || elected > 0) {
      await confirm(context, electText(elected, confirmedName(connected.name, plan.clusterId)), yes)
    }
    return 'yes'
  }
}

/** "601 offsets on broker 1 will be cut: saved first to DIR", and which brokers are not read for it. */
async function cutLines(
  { interruption }: CommandContext,
  { cluster }: Connected,
  { partitions }: Plan,
  saving: Election['saving'],
): Promise<string[]> {
  if (!cutsRecords(partitions)) return onlyOnDisksLines(partitions)
  const asked = saving === null ? [] : cutBrokers(partitions).filter((broker) => !saving.readAnyway?.includes(broker))
  const answers = await interruption.whileReading(
    Promise.all(asked.map(async (broker) => [broker, await readReadingDanger(cluster, broker)] as const)),
  )
  const dangers = new Map(answers.flatMap(([broker, danger]) => (danger === null ? [] : [[broker, danger] as const])))
  const expected = expectedSalvage(partitions, dangers)
  return [
    ...onlyOnDisksLines(partitions),
    capitalized(willBeCutText(expected, saving?.folder ?? null, '--salvage DIR saves them')),
    ...notReadTexts(expected, (brokers) => `you add ${readAnywayWords(brokers).join(' ')}`),
  ]
}
