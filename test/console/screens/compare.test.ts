import { describe, expect, it } from 'vitest'
import { type Comparison, comparePartition } from '../../../src/assessment/comparison/comparison.js'
import type { EpochSegment } from '../../../src/assessment/comparison/ruler.js'
import { lookFor } from '../../../src/console/components/look.js'
import { kafkaText } from '../../../src/console/screens/compare/compare-lines.js'
import { rulerLines } from '../../../src/console/screens/compare/ruler-lines.js'
import { whatIfLines } from '../../../src/console/screens/compare/what-if-lines.js'
import { plainText } from '../../../src/views/layout/line.js'
import { planningContext } from '../../recovery/scenario-evidence.js'

// The ruler and the losses of the comparison.

const look = lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false })

/** 8 led last and is down; 2 and 3 part at 1,199,870. */
function sketch(): Comparison {
  const log = (broker: number, end: number, epochs: [number, number][]) => ({
    kind: 'read' as const,
    broker,
    logStartOffset: 0,
    logEndOffset: end,
    lastWrittenEpoch: { kind: 'epoch' as const, epoch: epochs.at(-1)![0] },
    epochs: epochs.map(([epoch, startOffset]) => ({ epoch, startOffset })),
    epochCoverage: 'whole' as const,
    highWatermark: null,
    sizeBytes: null,
    logDir: null,
  })
  const brokers = [2, 3, 8].map((id) => ({
    id,
    host: `kafka-${id}.eu`,
    port: 9092,
    rack: null,
    state: id === 8 ? ('down' as const) : ('up' as const),
    error: null,
  }))
  return comparePartition(
    {
      state: {
        topic: 'orders-eu',
        topicId: null,
        partition: 12,
        leader: null,
        leaderEpoch: 8,
        replicas: [8, 2, 3],
        isr: [],
        elr: [],
        lastKnownElr: [8],
        offlineReplicas: [8],
      },
      replicas: [
        { kind: 'notRead', broker: 8, cause: 'down', reason: 'broker 8 is down' },
        log(2, 1_204_331, [
          [5, 0],
          [7, 1_199_870],
        ]),
        log(3, 1_200_231, [
          [5, 0],
          [6, 1_199_870],
        ]),
      ],
      readAt: new Date(0),
    },
    planningContext(new Map(brokers.map(({ id, state }) => [id, state]))),
    { brokers },
  )
}

describe('the ruler', () => {
  it('is a sentence where somebody listens', () => {
    const spoken = lookFor({ colours: false, attributes: false, unicode: true, addressable: false, screenReader: true })
    expect(rulerLines(sketch(), 80, spoken).map(plainText)).toEqual([
      ' The logs that were read: same up to 1,199,870; the furthest ends at 1,204,331.',
    ])
  })

  it('begins where the logs part, and shows the same offset in the same column', () => {
    const [caption, ...rows] = rulerLines(sketch(), 80, look).map(plainText)
    expect(caption).toMatch(/^ {3}same up to 1,199,870; after that: +to 1,204,331 $/)
    expect(rows).toEqual([
      '   broker 8  ? not read',
      `   broker 2  █ epoch 7 ${'█'.repeat(56)}`,
      `   broker 3  ${'█'.repeat(5)}`,
      '   Short parts: epoch 6 on broker 3.',
    ])
  })

  it('names every epoch, unknown ones too, and shades neighbours differently', () => {
    const segments: EpochSegment[] = [null, 12, 1_000].map((epoch, index) => ({ epoch, from: index, to: index + 1 }))
    const ruler = { from: 0, to: 3, rows: [{ broker: 1, segments }] }
    const [, bar] = rulerLines({ ...sketch(), ruler }, 80, look).map(plainText)
    expect(bar).toMatch(/^ {3}broker 1 {2}█ epoch unknown █+▒ epoch 12 ▒+█ epoch 1000 █+$/)
  })
})

describe('what each choice loses', () => {
  it('is there for every candidate before anything is chosen', () => {
    const lines = whatIfLines(sketch(), 2, 100, look.glyphs).map((line) => plainText(line).replace(/ +/g, ' ').trim())
    expect(lines).toContain('> 2 (rank) broker 3: 1,199,870-1,200,230 (361); broker 8: ? 361 + ?')
    expect(lines).toContain('3 (by hand) broker 2: 1,199,870-1,204,330 (4,461); broker 8: ? 4,461 + ?')
  })

  it('marks the one that was chosen by hand, and says the same of Kafka only where something is chosen', () => {
    const lines = whatIfLines(sketch(), 2, 80, look.glyphs, 3).map((line) => plainText(line).replace(/ +/g, ' ').trim())
    expect(lines.filter((line) => line.includes('(CHOSEN)'))).toEqual([expect.stringMatching(/^3 \(CHOSEN\)/)])
    const takes = { kind: 'broker', broker: 1, by: 'order' } as const
    expect(kafkaText(takes, 1)).toMatch(/the same as chosen\.$/)
    expect(kafkaText(takes, 1, true)).toMatch(/the first by rank, too; nothing is chosen yet\.$/)
  })
})
