import type { Candidate, Comparison } from '../../../assessment/comparison/comparison.js'
import type { StartCheck } from '../../../assessment/comparison/starts.js'
import { codeWords } from '../../../assessment/plan/code-words.js'
import { isPlanned } from '../../../assessment/plan/plan.js'
import { distinctOffsets } from '../../../kafka/replication/loss.js'
import type { LostRange } from '../../../kafka/replication/ranges.js'
import { lossText } from '../../../lib/text/wording.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { pad } from '../../../views/layout/cut.js'
import { type Line, type Span, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { wrapSentence } from '../../../views/layout/wrap.js'

/**
 * What every candidate would lose, before anything is chosen. `chosen`: by hand. `explained`: the code of a
 * refusal whose reason stands elsewhere on the screen.
 */
export function whatIfLines(
  comparison: Comparison,
  cursor: number | null,
  width: number,
  signs: { readonly cursor: string },
  chosen: number | null = null,
  explained: string | null = null,
): Line[] {
  const { candidates } = comparison
  const leftWidth = leftWidthOf(width)
  const rights = candidates.map(({ loss }) => lossText(loss, 'cell'))
  const rightWidth = Math.max(13, ...rights.map(({ length }) => length))
  const middle = width - leftWidth - rightWidth - 3
  const row = (before: string, text: string, right: string, token: 'plain' | 'unknown', selected: boolean): Line[] =>
    wrapSentence(text, middle).map((piece, index): Line => {
      const parts: Span[] =
        index === 0
          ? [
              `${pad(before, leftWidth, 'left')}${pad(piece, middle, 'left')}  `,
              span(token, pad(right, rightWidth, 'right')),
            ]
          : [`${' '.repeat(leftWidth)}${piece}`]
      return selected && index === 0
        ? [span('title', parts.map((part) => (typeof part === 'string' ? part : part.text)).join(''))]
        : parts
    })
  const lines: Line[] =
    candidates.length === 0
      ? sentenceLines('No replica can lead now: none is alive, online and read.', width, 'warning', '   ')
      : [
          [
            span(
              'muted',
              `${pad('   IF THIS LEADS', leftWidth, 'left')}${pad('THESE ARE LOST', middle, 'left')}  ${pad('lost at least', rightWidth, 'right')}`,
            ),
          ],
        ]
  for (const candidate of candidates) {
    const here = candidate.broker === cursor
    const by = candidate.broker === chosen ? '(CHOSEN)' : candidate.by === 'rank' ? '(rank)' : '(by hand)'
    const open = candidate.loss.known === null
    lines.push(
      ...row(
        ` ${here ? signs.cursor : ' '} ${candidate.broker}  ${by}`,
        lossesText(candidate, comparison),
        lossText(candidate.loss, 'cell'),
        open || candidate.empty ? 'unknown' : 'plain',
        here,
      ),
    )
    if (!isPlanned(candidate.decided)) {
      const { code, reason } = candidate.decided
      const why = code === explained ? ' (see below)' : `: ${reason}`
      for (const text of wrapSentence(`refused, ${codeWords(code)}${why}`, width - 8))
        lines.push([span('danger', `       ${text}`)])
    } else if (candidate.decided.committedAtLeast > 0) {
      const committed = wholeNumber(candidate.decided.committedAtLeast)
      lines.push([span('warning', `       at least ${committed} of these were committed`)])
    }
  }
  return lines
}

function leftWidthOf(width: number): number {
  return width < 76 ? 18 : 26
}

/** What the partition says against each start. `keptStopped`: the brokers that the steps do not start yet. */
export function startLines(starts: readonly StartCheck[], keptStopped: readonly number[], width: number): Line[] {
  return starts.flatMap(({ broker, disk, objections }) => {
    const title = width < 76 ? ` IF ${broker} UP ${disk}` : `   IF ${broker} STARTS  ${disk} disk`
    const left = Math.max(leftWidthOf(width), title.length + 2)
    const later = keptStopped.includes(broker) ? '; the steps do not start it yet' : ''
    const isForbidden = objections.length > 0
    const text = isForbidden ? `DO NOT: ${objections.join('; ')}` : `this partition does not forbid it${later}`
    return wrapSentence(text, width - left - 1).map(
      (piece, index): Line => [
        pad(index === 0 ? title : '', left, 'left'),
        span(isForbidden ? 'danger' : 'plain', piece),
      ],
    )
  })
}

/** "broker 3: 1,199,870-1,200,230 (361); broker 8: ?" */
function lossesText({ loss, unread, empty }: Candidate, { replicas }: Comparison): string {
  const read = loss.perReplica.flatMap(({ broker, offsets, ranges }) => {
    const onDisk = replicas.find((replica) => replica.broker === broker)?.onDisk
    const holder = onDisk == null ? `broker ${broker}` : `broker ${broker} (disk)`
    if (offsets === null) {
      const atLeast = ranges.length === 0 ? '' : `${rangesText(ranges)} (${wholeNumber(distinctOffsets(ranges))}) + `
      return [`${holder}: ${atLeast}? (${onDisk?.isWhole === false ? 'not whole' : 'epochs unknown'})`]
    }
    return offsets === 0 ? [] : [`${holder}: ${rangesText(ranges)} (${wholeNumber(offsets)})`]
  })
  const all = [...read, ...unread.map((broker) => `broker ${broker}: ?`)]
  if (all.length > 0) return all.join('; ')
  return empty ? 'nothing that was read; its own log is EMPTY' : 'nothing'
}

/** Neighbouring ranges as one, whatever their epochs. Inclusive ends. */
function rangesText(ranges: readonly LostRange[]): string {
  const merged: { from: number; to: number }[] = []
  for (const { from, to } of ranges) {
    const last = merged.at(-1)
    if (last !== undefined && last.to + 1 === from) last.to = to
    else merged.push({ from, to })
  }
  return merged.map(({ from, to }) => `${wholeNumber(from)}-${wholeNumber(to)}`).join(', ')
}
