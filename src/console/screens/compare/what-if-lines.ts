import type { Candidate, Comparison } from '../../../assessment/comparison/comparison.js'
import { codeWords } from '../../../assessment/plan/code-words.js'
import { isPlanned } from '../../../assessment/plan/plan.js'
import type { StartLoss, StartOutcome } from '../../../incident/detectors/if-started.js'
import { distinctOffsets } from '../../../kafka/replication/loss.js'
import type { LostRange } from '../../../kafka/replication/ranges.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import { pad } from '../../engine/layout/cut.js'
import { type Line, type Span, span } from '../../engine/layout/line.js'
import { sentenceLines } from '../../engine/layout/sentence.js'
import { wrapSentence } from '../../engine/layout/wrap.js'
import { lossText } from '../listing/partition-cells.js'

/**
 * What every candidate would lose, and what comes of starting a missing broker: before anything is chosen. `chosen`: by hand. `explained`: the code of a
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
  const { candidates, ifStarted } = comparison
  const narrow = width < 76
  const startTitle = ({ broker, disk }: StartOutcome) =>
    narrow ? ` IF ${broker} UP ${disk}` : `   IF ${broker} STARTS  ${disk} disk`
  const leftWidth = Math.max(narrow ? 18 : 25, ...ifStarted.map((outcome) => startTitle(outcome).length + 2))
  const rights = [
    ...candidates.map(({ loss }) => lossText({ ...loss, open: loss.known === null })),
    ...ifStarted.map(({ lost }) => startLossText(lost)),
  ]
  const rightWidth = Math.max(13, ...rights.map(({ length }) => length))
  const middle = width - leftWidth - rightWidth - 3
  const row = (
    before: string,
    text: string,
    right: string,
    token: 'plain' | 'unknown' | 'danger',
    selected: boolean,
  ): Line[] =>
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
        lossText({ ...candidate.loss, open }),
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
  for (const outcome of ifStarted) {
    lines.push(...row(startTitle(outcome), outcome.text, startLossText(outcome.lost), tokenOf(outcome), false))
  }
  return lines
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

function startLossText(lost: StartLoss): string {
  switch (lost.kind) {
    case 'nothing':
      return 'nothing'
    case 'unknown':
      return '?'
    case 'all':
      return 'all'
    case 'offsets':
      return lossText(lost)
  }
}

function tokenOf({ harmful, lost }: StartOutcome): 'plain' | 'unknown' | 'danger' {
  if (harmful || lost.kind === 'all') return 'danger'
  return lost.kind === 'unknown' || (lost.kind === 'offsets' && lost.open) ? 'unknown' : 'plain'
}
