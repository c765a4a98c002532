import { codeWords } from '../../../../assessment/plan/code-words.js'
import type { AcceptableCode } from '../../../../kafka/replication/planning-context.js'
import type { DecisionGroup } from '../../../../recovery/diagnosis/decision-groups.js'
import { type GroupId, waitsFor } from '../../../../recovery/diagnosis/diagnosed-partition.js'
import { wholeNumber } from '../../../engine/layout/amounts.js'

/** A group's letter, or what stands for it in the first column. */
export function groupLetter(id: GroupId | 'all'): string {
  if (id === 'reading' || id === 'all') return '-'
  return waitsFor(id) === null ? id : 'W'
}

/** How a sentence names the group: "ready partitions", "partitions that wait for broker 4". */
export function groupName(id: GroupId | 'all'): string {
  if (id === 'all') return 'all offline partitions'
  const names: Readonly<Record<string, string>> = {
    reading: 'partitions being read',
    A: 'ready partitions',
    B: 'waiting partitions',
    C: 'undecided partitions',
    D: 'held partitions',
  }
  return names[id] ?? `partitions that wait for broker ${waitsFor(id)}`
}

/** What stands beside the letter; shorter where rows, and then columns, are few. */
export function groupLabel(
  group: Pick<DecisionGroup, 'id' | 'codes' | 'waitsFor'>,
  length: 'long' | 'short' | 'shortest',
): string {
  switch (group.id) {
    case 'A':
      return length === 'long' ? 'ready to elect: no better copy is expected back' : 'ready to elect'
    case 'B':
      return length === 'shortest' ? 'waiting' : 'waiting: a missing replica may hold more'
    case 'C': {
      const codes = group.codes.map(({ code, count }) => `${codeWords(code)} ${wholeNumber(count)}`).join(', ')
      return codes === '' ? 'undecided: you choose the leader' : `undecided: ${codes}`
    }
    case 'D': {
      if (length === 'shortest') return 'held'
      const alarmed = group.codes.some(({ code }) => code === 'alarmedLeader')
      if (!alarmed) return 'held: Kafka would elect another replica now'
      return group.codes.length === 1 ? 'held until the alarm clears' : 'held: an alarm, or Kafka elects another'
    }
    case 'reading':
      return 'logs are being read'
    default:
      return length === 'shortest' ? `waits for broker ${group.waitsFor}` : `comes back with broker ${group.waitsFor}`
  }
}

/** The group in a sentence or two, above its list. */
export function groupExplanation(id: GroupId | 'all'): string {
  switch (id) {
    case 'A':
      return 'Ready to elect: no missing replica led last or is in ISR, ELR or last known ELR, or its disk holds no more. No better copy is expected back.'
    case 'B':
      return 'Follow the steps (!) to bring the missing brokers back: their roles or their disks show that they probably hold more. Elect (b) only if they will not return.'
    case 'C':
      return 'Choose each leader by hand: enter compares the logs, and c there chooses. A plan does not choose for these partitions.'
    case 'D':
      return 'Follow the steps (!) first. An election now would make a replica with fewer records leader, or an alarm is active, so plans skip these partitions.'
    case 'reading':
      return 'The logs of these partitions are still being read.'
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
        what: 'The logs hold two histories, and the best by rank would cut most of the other.',
        next: `Look at what each choice loses, and ${BY_HAND[where]}.`,
      }
  }
}
