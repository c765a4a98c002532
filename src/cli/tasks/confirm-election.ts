import type { Assessment } from '../../assessment/assessment.js'
import { ruledOutBy } from '../../assessment/missing-replicas.js'
import {
  confirmedName,
  type ElectionTerms,
  electionTerms,
  electText,
  type IsAccepted,
  missingAcknowledgements,
  type PolicyGround,
} from '../../assessment/plan/election-policy.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Planned } from '../../assessment/plan-of.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { counted, isTyped } from '../../lib/text/wording.js'
import type { ElectionJob } from '../../recovery/drive/perform/election.js'
import type { Operator } from '../../recovery/drive/ports/operator.js'
import { cutBrokers, expectedSalvage } from '../../salvage/take/expected-salvage.js'
import { beforeElectionLines } from '../../views/advice-text.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { Document } from '../../views/document.js'
import { electionSummary, electionTitle, risksText, unsavedView } from '../../views/election.js'
import type { TextLine } from '../../views/lines.js'
import { notPlannedView, planDetails, refusedView, type ShownSaving, termsView } from '../../views/plan.js'
import { documentText } from '../../views/render.js'
import { readAnywayWords } from '../../views/taken-text.js'
import type { AcceptOption } from '../options/recovery.js'
import { ask, confirm, confirmPart, mismatch } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import type { Connected } from './connected.js'

/** The conditions for electing a plan, and which risks the command line has accepted already. */
export interface Terms extends ElectionTerms {
  readonly isAccepted: IsAccepted
}

/**
 * Finds the risks of electing a plan. A risk counts as accepted if --accept names it now, or named it when the plan was
 * made. Choosing a leader by hand does not accept it.
 */
export function termsOf(
  { plan, assessment }: Pick<Planned, 'plan' | 'assessment'>,
  { accept = [] }: AcceptOption,
  { tool = 'kafka-recovery' }: { readonly tool?: PolicyGround['tool'] } = {},
): Terms {
  const ground = { alarms: assessment.reading.alarms, isRuledOut: ruledOutBy(assessment), tool }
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
  /** Lines to print above the plan. */
  readonly opening: readonly string[]
  readonly assessment: Assessment
}

/**
 * Builds the function with which the driver has an election confirmed. It prints on stderr the table of partitions, and
 * then the totals and risks next to the prompt. The operator confirms by typing a phrase, and any wrong text throws.
 * With --yes no one is asked, and partitions with a risk that was not accepted are skipped.
 */
export function electionDialog(
  context: CommandContext,
  connected: Connected,
  { plan: whole, snapshot, terms, saving }: ElectionJob,
  { yes = false, all = false, opening, assessment }: DialogOptions,
): Operator['confirm'] {
  const { output } = context
  const note = (lines: readonly TextLine[]): void => {
    for (const line of lines) output.note(line)
  }
  const show = (view: Document): void => note(documentText(view, { width: output.stderrColumns, all }))
  const isAsked = !yes && output.canAsk
  const missing = missingAcknowledgements(terms, terms.isAccepted)
  let isShown = false
  return async (request) => {
    if (request.kind === 'risk' && isAsked) {
      show([
        ...unsavedView(request.wanted, all),
        { sentence: 'To skip these partitions, press Enter without typing anything.' },
      ])
      return (await confirmPart(context, request.phrase)) ? 'yes' : 'skip'
    }
    if (request.kind !== 'election') return 'skip'
    const { plan } = request
    const isFirst = !isShown
    isShown = true
    if (isFirst && isAsked) {
      note([clusterHeading(snapshot, connected.name, connected.readOnly), ...opening])
      show([...planDetails(plan.partitions, terms, all), ...notPlannedView(whole, all), ...refusedView(terms)])
      note([''])
    }
    if (isFirst) note(beforeElectionLines(assessment, output.stderrColumns))
    const cluster = confirmedName(connected.name, plan.clusterId)
    const elected = plan.partitions.length
    if (elected > 0) {
      const shown = { plan, terms, cluster, saving: await savingOf(context, connected, plan, saving) }
      show([{ heading: electionTitle(shown) }, ...electionSummary(shown)])
    }
    const phrase = electText(elected, connected.name)
    if (!isAsked) {
      // The summary has the risks of what is elected. These are the risks of what is skipped.
      show(termsView({ ...terms, refused: [], wanted: missing }))
      await confirm(context, phrase, yes)
    }
    if (!isAsked || elected === 0) return 'yes'
    const atRisk = new Set(missing.flatMap(({ partitions }) => partitions)).size
    const maySkip = isFirst && atRisk > 0 && atRisk < elected
    const skip = maySkip ? `, or "skip" to leave out ${counted(atRisk, 'partition')} at risk` : ''
    const risks = risksText({ plan, terms })
    const answer = await ask(
      context,
      `Type "${terminalText(phrase)}" to ${risks === null ? 'go on' : `accept ${risks}`}${skip}: `,
    )
    if (isTyped(answer, phrase)) return 'yes'
    if (maySkip && isTyped(answer, 'skip')) return 'skip'
    throw mismatch(answer, phrase)
  }
}

/**
 * Describes the save before an election. It first asks each broker to be read whether it has a failed log directory.
 */
async function savingOf(
  { interruption }: CommandContext,
  { cluster }: Connected,
  { partitions }: Plan,
  saving: ElectionJob['saving'],
): Promise<ShownSaving> {
  const asked = saving === null ? [] : cutBrokers(partitions).filter((broker) => !saving.readAnyway?.includes(broker))
  const answers = await interruption.whileReading(
    Promise.all(asked.map(async (broker) => [broker, await readReadingDanger(cluster, broker)] as const)),
  )
  const dangers = new Map(answers.flatMap(([broker, danger]) => (danger === null ? [] : [[broker, danger] as const])))
  return {
    expected: expectedSalvage(partitions, dangers),
    folder: saving?.folder ?? null,
    howToSave: 'leave out --no-salvage to save them',
    howToRead: (brokers) => `you add ${readAnywayWords(brokers).join(' ')}`,
  }
}
