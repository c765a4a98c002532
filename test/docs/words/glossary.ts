/** A word that the project does not use, and the one that it uses for it (docs/contributing/words.md). */
export interface Retired {
  readonly not: RegExp
  readonly use: string
}

/** In everything that is written: printed texts, comments, documents, titles of tests. */
export const RETIRED: readonly Retired[] = [
  { not: /\banew\b/i, use: 'again' },
  { not: /\bonce more\b/i, use: 'again' },
  { not: /\bmend(s|ed|ing)?\b/i, use: 'fix, repair' },
  { not: /\bnobody\b/i, use: 'no one, no replica, no broker' },
  { not: /\bwhom\b|\bwhoever\b/i, use: 'which replica, the elected leader' },
  { not: /\bheed(s|ed|ing)?\b/i, use: 'support, respect' },
  { not: /\bin sum\b/i, use: 'summary, total' },
  { not: /\bsaid of (it|them|this|that)\b/i, use: 'notes, details' },
  { not: /\bput(s|ting)? back\b/i, use: 'restore' },
  { not: /\b(find|finds|found|finding) out\b/i, use: 'detect' },
  { not: /\bstate z\b/i, use: 'emptied leader' },
  { not: /\ball the same\b/i, use: 'anyway, still' },
  { not: /\bways? on\b/i, use: 'what to do next' },
  { not: /\bnot begun\b/i, use: 'skipped, not attempted' },
  { not: /\bbetter wait\b/i, use: 'wait: a missing replica may hold more' },
  { not: /\byours to decide\b|\bleft to (you|the operator)\b/i, use: 'needs your decision' },
]

/** In comments: `told apart` is English. */
export const RETIRED_IN_COMMENTS: readonly Retired[] = [
  { not: /\btold\b(?! apart|: its broker)/i, use: 'reported' },
  { not: /\b(some|any)body\b/i, use: 'someone, anyone; another client' },
  { not: /\bcan not\b/i, use: 'cannot' },
]

/** In printed texts alone: in comments these may be meant otherwise. */
export const RETIRED_IN_PRINT: readonly Retired[] = [
  { not: /\b(tell|tells|telling|told)\b/i, use: 'report, reported; unknown' },
  {
    not: /\b(broker|brokers|it|they|disk|directory|\}) (is|are|was|were) away\b/i,
    use: 'down, unavailable; gone, if it will not return',
  },
  { not: /\bis not there\b|\bare not there\b/i, use: 'down, unavailable, missing' },
  { not: /\bwho leads\b/i, use: 'the elected leader, the current leader' },
  { not: /\b(ended by|until ended|has ended|have ended|is ended|is over|be over)\b/i, use: 'stop, finish, clear' },
  { not: /\b(take|takes|taken|took|taking) over\b/i, use: 'change, apply' },
  { not: /\b(carry|carries|carried|carrying) out\b/i, use: 'apply' },
  { not: /\brights\b|\bthe right (to|that)\b/i, use: 'permission' },
  { not: /\bdid not come within\b|\btoo late\b/, use: 'timed out after 30 s' },
  { not: /\bunder way\b/i, use: 'running, in progress' },
  { not: /\b(some|any)body\b/i, use: 'someone, anyone; another client' },
  { not: /\balarms? (still )?stands?\b/i, use: 'an alarm is active' },
  { not: /\bhas to stand\b|\bstands? as before\b/i, use: 'must be; is as before' },
  { not: /\b(the|this|other|another|more than one|which) ways?\b(?! back)/i, use: 'method (how), option (which)' },
]

/** In printed texts and the operator's pages. Flags, JSON keys and codes keep these words. */
export const RETIRED_FOR_OPERATORS: readonly Retired[] = [
  // A broker is cut off from the controllers, and a file or an answer is cut off or cut short.
  { not: /(?<![\w`-])cut(s|ting)?(?![\w`-]| (off|short)\b)/i, use: 'truncate, truncated' },
  { not: /(?<!salvage )\bproduc(e|es|ed|ing)\b(?:(?!\brun\b)[^.:;,|]){0,45}\bagain\b/i, use: 'replay' },
  // An offset is accounted for, and a login has a service or an AWS account.
  { not: /(?<!(service|AWS|into) )\baccount\b(?! for)/i, use: 'incident summary' },
  { not: /\bincident records?\b/i, use: 'incident state' },
  { not: /\bbest read\b/i, use: 'best known replica' },
]

/** The words of `text` that the project does not use, each with what it uses instead. */
export function retiredIn(text: string, words: readonly Retired[]): string[] {
  return words.flatMap(({ not, use }) => {
    const found = not.exec(text)
    return found === null ? [] : [`"${found[0]}" (use: ${use})`]
  })
}
