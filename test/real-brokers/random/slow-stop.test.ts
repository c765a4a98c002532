import { expect, test } from 'vitest'
import { bin } from '../../cli/harness.js'
import { unwrapped } from '../../cli/played.js'
import { judge } from './judge.js'
import { tryIncident } from './trial.js'
import { WRITTEN } from './written.js'

test('no record is lost that an emptied leader acknowledges during its shutdown', async () => {
  const transcript: string[] = []
  const recoveries = await tryIncident(WRITTEN['slow-stop']!, bin('kafka-recovery'), (text) => transcript.push(text))
  const verdicts = recoveries.map(({ evidence, testimony }) => judge(evidence, testimony))
  expect(verdicts, transcript.join('\n')).toMatchObject([{ finished: [], data: [], true: [] }])
  expect(unwrapped(transcript.join('\n'))).toContain('Broker 3 has accepted writes since its last save.')
})
