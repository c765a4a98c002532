import { cutMiddle } from '../../lib/text/cut-middle.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { ageText } from '../../views/layout/amounts.js'
import type { Glyphs } from '../../views/layout/glyphs.js'
import type { Token } from '../../views/layout/line.js'
import { type Line, lineWidth, type Span, span, withRight } from '../../views/layout/line.js'
import { sentenceLines } from '../../views/layout/sentence.js'
import { wrapSentence } from '../../views/layout/wrap.js'

/** What is always in sight. */
export interface HeaderFacts {
  /** The profile's name, or where it was reached. */
  readonly cluster: string
  /** How the name looks; its own colour if the profile has one. */
  readonly clusterToken?: Token
  readonly clusterId: string | null
  readonly simulated: boolean
  readonly readOnly: boolean
  /** "9 brokers: 6 up, 3 DOWN (7 8 9)" on a view of its own, the view's title on others. */
  readonly about: string
  /** Null: nothing was read yet. */
  readonly read: { readonly ageMs: number; readonly stale: boolean; readonly complete: boolean } | null
  /** "broker 9 did not answer"; one each. */
  readonly silent: readonly string[]
  /** Sentences; each is shown whole, however many lines it takes. */
  readonly alarms: readonly string[]
  /** What is in progress: "electing, batch 2 of 3". */
  readonly running: string | null
  readonly tabs: readonly {
    readonly digit: number
    readonly label: string
    /** The label for a narrow line. */
    readonly short?: string | undefined
    readonly active: boolean
  }[]
}

/** Room for "partly read 12 s ago" and a blank: what stands beside it must not jump with the age, nor as the last log comes in. */
const READ_ROOM = 21

/** The header's lines. Ages are left out for screen readers: they would be spoken again and again. */
export function headerLines(facts: HeaderFacts, width: number, glyphs: Glyphs, screenReader: boolean): Line[] {
  const name: Span[] = [' ']
  if (facts.simulated) name.push(span('simulated', 'SIMULATED'), ' ')
  if (facts.readOnly) name.push(span('warning', 'READ-ONLY'), ' ')
  name.push(span(facts.clusterToken ?? 'title', facts.cluster))
  if (facts.clusterId !== null) name.push(`  ${facts.clusterId}`)
  // On a line of its own where there is no room: who is missing, and which partition it is, must not be cut off.
  const read = readText(facts.read, screenReader)
  const room = Math.max(READ_ROOM, lineWidth(read) + 1)
  const beside = facts.about === '' || lineWidth(name) + 2 + displayWidth(facts.about) + room <= width
  if (beside && facts.about !== '') name.push(`  ${facts.about}`)
  return [
    ...facts.alarms.flatMap((alarm) =>
      wrapSentence(`${glyphs.warning} ${alarm}`, width, '  ').map((text): Line => [span('danger', text)]),
    ),
    withRight(name, read, width, glyphs.ellipsis),
    ...(beside ? [] : [` ${cutMiddle(facts.about, width - 1, glyphs.ellipsis)}`]),
    ...(facts.tabs.length === 0 ? [] : [tabsLine(facts.tabs, width)]),
    ...[...facts.silent, ...(facts.running === null ? [] : [facts.running])].flatMap((text) =>
      sentenceLines(text, width, 'warning'),
    ),
  ]
}

function readText(read: HeaderFacts['read'], screenReader: boolean): Line {
  if (read === null) return [span('muted', 'reading')]
  const age = screenReader ? '' : ` ${ageText(read.ageMs)}`
  const text = `${read.complete ? 'updated' : 'partly read'}${age}`
  return [read.stale ? span('warning', `STALE: ${text}`) : span('muted', text)]
}

/** Tabs that keep their numbers longest: they count what is offline and what has failed. */
const LEADING_TABS = 3
const SECOND_NUMBER = /, .*$/
const NUMBER = / [\d?].*$/
const NAME = /.*/

/** Where the line is too narrow, labels lose their second number, then their first, then length, then their name: the last tabs first. */
function tabsLine(tabs: HeaderFacts['tabs'], width: number): Line {
  const labels = tabs.map(({ label }) => label)
  const fits = (gap: number): boolean => labels.reduce((sum, label) => sum + label.length + 4 + gap, 0) <= width
  const shorten = (from: number, pattern: RegExp, gap: number): void => {
    for (let index = tabs.length - 1; index >= from && !fits(gap); index -= 1) {
      if (pattern !== NAME || tabs[index]?.active !== true) labels[index] = labels[index]?.replace(pattern, '') ?? ''
    }
  }
  shorten(0, SECOND_NUMBER, 1)
  shorten(LEADING_TABS, NUMBER, 1)
  for (const [index, { short }] of [...tabs.entries()].reverse()) {
    if (short !== undefined && !fits(0)) labels[index] = short
  }
  shorten(LEADING_TABS + 1, NAME, 0)
  shorten(0, NUMBER, 0)
  shorten(0, NAME, 0)
  const gap = fits(1) ? ' ' : ''
  return tabs.flatMap(({ digit, active }, index): Span[] =>
    active
      ? ['>', span('active', `[${digit}]${labels[index]}`), gap]
      : [' ', span('key', `[${digit}]`), `${labels[index]}${gap}`],
  )
}
