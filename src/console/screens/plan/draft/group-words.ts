import type { AcceptableCode } from '../../../../kafka/replication/planning-context.js'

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
        what: 'The logs hold two histories, and the best by rank would truncate most of the other.',
        next: `Look at what each choice truncates, and ${BY_HAND[where]}.`,
      }
  }
}
