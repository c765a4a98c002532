import { count } from '../../lib/text/wording.js'
import { ageText } from '../../views/layout/amounts.js'
import { type Line, lineWidth, type Span, span, type Token, withRight } from '../../views/layout/line.js'
import { factLines, sentenceLines } from '../../views/layout/sentence.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import type { Look } from './look.js'
import { barSpans } from './progress-bar.js'

export interface Tab {
  readonly digit: number
  readonly label: string
  /** Replaces the label on a terminal too narrow for all labels. */
  readonly short?: string
}

/** What is always in sight. */
export interface HeaderFacts {
  /** The profile's name, or the bootstrap address. */
  readonly cluster: string
  /** The profile's colour. */
  readonly clusterToken?: Token
  readonly clusterId: string | null
  readonly simulated: boolean
  readonly readOnly: boolean
  /** "4/6 brokers up", "1 disk FAILED". Never left out. */
  readonly counts: readonly Span[]
  /** "DOWN 1 2". Follows the first count, where there is room. */
  readonly missing: string
  /** Partitions with a leader. Null: unknown. */
  readonly online: { readonly led: number; readonly total: number } | null
  /** Null: nothing was read yet. */
  readonly read: { readonly ageMs: number; readonly stale: boolean; readonly complete: boolean } | null
  readonly tabs: readonly (Tab & { readonly active: boolean })[]
  /** Alarms and warnings are shown whole, however many lines they take. */
  readonly alarms: readonly string[]
  readonly warnings: readonly string[]
}

/** The state of the cluster, the tab bar, then whatever comes and goes: the tab bar never moves. */
export function headerLines(facts: HeaderFacts, width: number, look: Look): Line[] {
  const [first = '', ...overflow] = stateLines(facts, width, look)
  return [
    first,
    tabsLine(facts.tabs, width),
    ...facts.alarms.flatMap((alarm) =>
      wrapSentence(`${look.glyphs.warning} ${alarm}`, width, '  ').map((text): Line => [span('danger', text)]),
    ),
    ...overflow,
    ...facts.warnings.flatMap((text) => sentenceLines(text, width, 'warning')),
  ]
}

/** Cells of the Online bar. */
const [SHORTEST_BAR, LONGEST_BAR] = [8, 14]
/** Columns kept for the age, so that its neighbours do not move as it grows. */
const AGE_ROOM = 'updated 59 min ago  '.length

function stateLines(facts: HeaderFacts, width: number, look: Look): Line[] {
  const { read, online, missing, clusterId } = facts
  const { screenReader } = look.profile
  const name = [
    ...(facts.simulated ? [' ', span('simulated', 'SIMULATED')] : []),
    ...(facts.readOnly ? [' ', span('warning', 'READ-ONLY')] : []),
    ' ',
    span(facts.clusterToken ?? 'title', facts.cluster),
  ]
  // A screen reader would speak the age again every second.
  const age = read === null || screenReader ? '' : ` ${ageText(read.ageMs)}`
  const updated = read === null ? 'reading' : `${read.complete ? 'updated' : 'partly read'}${age}`
  const isCurrent = read?.complete === true && !read.stale
  const doubt = isCurrent ? [] : [read?.stale ? span('warning', `STALE: ${updated}`) : span('muted', updated)]
  const spaced = (parts: readonly Span[]): Span[] => parts.flatMap((part) => ['  ', part])

  let spare = width - 1 - lineWidth([...name, ...spaced([...facts.counts, ...doubt])])
  if (spare < 0) {
    return [withRight(name, doubt, width - 1, look.glyphs.ellipsis), ...factLines(facts.counts, width, '  ')]
  }
  const take = (columns: number): boolean => {
    const fits = columns <= spare
    if (fits) spare -= columns
    return fits
  }
  const numbers = online === null ? '' : ` ${count(online.led)}/${count(online.total)}`
  const hasBar = online !== null && online.total > 0 && take('  Online '.length + SHORTEST_BAR)
  const hasNumbers = hasBar && take(numbers.length)
  const hasMissing = missing !== '' && take(missing.length + 2)
  const hasAge = isCurrent && take(AGE_ROOM)
  const hasId = clusterId !== null && clusterId !== facts.cluster && take(lineWidth(clusterId) + 2)
  const cells = Math.min(LONGEST_BAR, SHORTEST_BAR + spare)
  const left = [
    ...name,
    ...spaced(hasId ? [span('muted', clusterId)] : []),
    ...spaced(facts.counts.slice(0, 1)),
    ...(hasMissing ? [', ', span('offline', missing)] : []),
    ...spaced(facts.counts.slice(1)),
  ]
  const right = [
    ...spaced(hasAge ? [span('muted', updated)] : doubt),
    ...(hasBar && (hasNumbers || !screenReader)
      ? ['  Online ', ...barSpans(online.led / online.total, cells, look)]
      : []),
    hasNumbers ? numbers : '',
  ]
  return [[...left, ' '.repeat(Math.max(0, width - 1 - lineWidth(left) - lineWidth(right))), ...right]]
}

/** The place of a label depends on the width alone. */
function tabsLine(tabs: HeaderFacts['tabs'], width: number): Line {
  const isRoomy = tabs.reduce((sum, { label }) => sum + label.length + 4, 0) <= width
  return tabs.flatMap(({ digit, label, short = label, active }): Span[] => {
    const [name, gap] = isRoomy ? [label, ' '] : [short, '']
    return active ? ['>', span('active', `${digit} ${name}`), gap] : [' ', span('key', `${digit}`), ` ${name}${gap}`]
  })
}
