import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Assessment } from '../../src/assessment/assessment.js'
import type { StepSummary } from '../../src/incident/record.js'
import { type KeptNumbers, keptNumbers, stepNumbers } from '../../src/views/step-numbers.js'

/** "start 2" is about a broker, and "elect a" about a topic. Each reading makes new objects, and ids by place. */
function reading(names: readonly string[], done = 0, incident = 'night'): Assessment {
  const all = names.map((name, index): StepSummary => {
    const [kind = '', subject = ''] = name.split(' ')
    const broker = kind === 'elect' ? null : Number(subject)
    return {
      id: `${kind}.${index}`,
      kind,
      title: name,
      reason: '',
      broker,
      partitions: [{ topic: subject, partition: 0 }],
    }
  })
  const assessment = { done: all.slice(0, done), steps: all.slice(done), incident: { progress: { id: incident } } }
  return assessment as unknown as Assessment
}

function numbered(assessment: Assessment, kept: KeptNumbers | null): string[] {
  return [...assessment.done, ...assessment.steps].map(stepNumbers(assessment, kept))
}

const APPROVED = keptNumbers(reading(['elect a', 'start 2', 'elect b', 'start 1']), null)

it('a dropped step leaves a gap, and an added one gets a letter', () => {
  expect(numbered(reading(['start 2', 'wait 2', 'save 1', 'elect b', 'start 1'], 1), APPROVED)).toEqual(
    '2 2a 2b 3 4'.split(' '),
  )
})

it('steps count by their place before an approval, and again in the next incident', () => {
  expect(numbered(reading(['start 1', 'elect b']), null)).toEqual(['1', '2'])
  expect(numbered(reading(['start 1', 'elect b'], 0, 'next night'), APPROVED)).toEqual(['1', '2'])
})

it('whatever later readings add, drop or reorder, a number always means one step, and a step has one number', () => {
  const names = fc.shuffledSubarray(['elect a', 'elect b', 'elect c', 'start 1', 'start 2', 'save 1', 'stop 1'])
  fc.assert(
    fc.property(fc.array(names, { maxLength: 6 }), (readings) => {
      let kept: KeptNumbers | null = null
      const pairs = new Set<string>()
      for (const titles of readings) {
        const assessment = reading(titles)
        for (const [index, number] of numbered(assessment, kept).entries()) pairs.add(`${number}=${titles[index]}`)
        kept = keptNumbers(assessment, kept)
      }
      for (const side of [0, 1]) expect(new Set([...pairs].map((pair) => pair.split('=')[side])).size).toBe(pairs.size)
    }),
  )
})
