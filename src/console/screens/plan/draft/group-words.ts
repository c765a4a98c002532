import type { DecisionGroup } from '../../../../recovery/diagnosis/decision-groups.js'
import { type GroupId, waitsFor } from '../../../../recovery/diagnosis/diagnosed-partition.js'
import { codeWords } from '../../../../recovery/planning/code-words.js'
import type { AcceptableCode } from '../../../../recovery/planning/plan.js'
import { wholeNumber } from '../../../engine/layout/amounts.js'

/** A group's letter, or what stands for it in the first column. */
export function groupLetter(id: GroupId | 'all'): string {
  if (id === 'reading' || id === 'all') return '-'
  return waitsFor(id) === null ? id : 'W'
}

/** How a sentence names the group: "group A", "those that wait for broker 4". */
export function groupName(id: GroupId | 'all'): string {
  if (id === 'all') return 'all offline partitions'
  if (id === 'reading') return 'those being read'
  const broker = waitsFor(id)
  return broker === null ? `group ${id}` : `those that wait for broker ${broker}`
}

/** What stands beside the letter; shorter where rows, and then columns, are few. */
export function groupLabel(
  group: Pick<DecisionGroup, 'id' | 'codes' | 'waitsFor'>,
  length: 'long' | 'short' | 'shortest',
): string {
  switch (group.id) {
    case 'A':
      return length === 'long' ? 'can be elected: no missing replica led last or is in ISR, ELR' : 'can be elected'
    case 'B':
      return length === 'shortest' ? 'wait' : 'wait: a missing replica may hold more'
    case 'C': {
      const codes = group.codes.map(({ code, count }) => `${codeWords(code)} ${wholeNumber(count)}`).join(', ')
      return codes === '' ? 'needs your decision' : `${length === 'long' ? 'needs your decision' : 'decide'}: ${codes}`
    }
    case 'D': {
      const alarmed = group.codes.some(({ code }) => code === 'alarmedLeader')
      if (length === 'shortest') return 'BLOCKED'
      if (!alarmed) return 'BLOCKED: Kafka would elect a different replica'
      const alone = group.codes.length === 1
      return alone ? 'BLOCKED: do what the ALARM says first' : 'BLOCKED: an ALARM, or Kafka elects another'
    }
    case 'reading':
      return 'logs are being read'
    default:
      return length === 'shortest'
        ? `waits for ${group.waitsFor}`
        : `waits for broker ${group.waitsFor}: comes back with it`
  }
}

/** The group in a sentence or two, above its list. */
export function groupExplanation(id: GroupId | 'all'): string {
  switch (id) {
    case 'A':
      return 'Can be elected: no missing replica led last or is in ISR, ELR or last known ELR. What replicas that were not read hold besides is unknown (?).'
    case 'B':
      return 'Wait: an unread replica led last, or is in ISR, ELR or last known ELR, and probably holds more. Recovery (!) says which broker to start, and when. Elect only if it is not coming back (b).'
    case 'C':
      return 'Each needs your decision: no leader is chosen automatically. Enter compares the logs; c there chooses a leader by hand.'
    case 'D':
      return 'Blocked: whatever is sent, Kafka would make another broker leader, with less; or an alarm is active for it. Nothing is sent for these. Do first what the alarm says.'
    case 'reading':
      return 'Their logs were not read yet: what can be done is not known.'
    case 'all':
      return 'Every partition without a leader.'
    default:
      return `Comes back with broker ${waitsFor(id)}, which was stopped for a repair and still has its log.`
  }
}

/** How the next step is said where the keys differ: in a list of partitions, in the comparison of one, or in a plan. */
export type ToldIn = 'list' | 'compare' | 'plan'

/** Choosing a leader by hand, with the keys of each view. */
const BY_HAND: Readonly<Record<ToldIn, string>> = {
  list: 'choose by hand (enter, c)',
  compare: 'choose by hand (c)',
  plan: 'override it for all with this code (o), or choose by hand in Compare (c)',
}

const SIZES: Readonly<Record<ToldIn, string>> = { list: ' (enter, i)', compare: ' (i)', plan: ' in Compare (i)' }

/** What a code that the operator may overrule means, and the next step, in a sentence each. */
export function codeExplanation(code: AcceptableCode, where: ToldIn): { readonly what: string; readonly next: string } {
  switch (code) {
    case 'empty':
      return {
        what: 'The best log that was read has no records, but others may.',
        next: `See Recovery (!) for which of the unread brokers may start; or ${BY_HAND[where]}, and lose what the others hold.`,
      }
    case 'unread':
      return {
        what: 'A replica that is alive and online could not be read: it may be the best.',
        next: `Fix the cause (permission, TLS, address) and read again (ctrl-r); or ${BY_HAND[where]}.`,
      }
    case 'unknownEpoch':
      return {
        what: 'A longer log has records whose leader epochs are unknown: it cannot be compared.',
        next: `Compare start, end and size${SIZES[where]}, and ${BY_HAND[where]}.`,
      }
    case 'contested':
      return {
        what: 'The first by rank would cost another log more than it keeps: two histories.',
        next: `Look at what each choice loses, and ${BY_HAND[where]}.`,
      }
  }
}
