import { expect, test } from 'vitest'
import { openConsoleCommand } from '../../../src/cli/commands/console.js'
import { copyOf, recorded, replay } from '../../hosts/supervisors/docker/replay.js'
import { ownFolder } from '../harness.js'
import { contextOf } from '../in-process.js'

ownFolder()

test.each([
  [80, ['Looking for the Kafka nodes in Docker ...'], ['Connecting to shop ...']],
  [null, [], []],
])('the console reports each wait at its launch only on a terminal (columns: %s)', async (columns, atOnce, later) => {
  replay([copyOf(recorded().b, 'kafka', 'shop')])
  const notes: string[] = []
  const context = contextOf('kafka-recovery', false, [], notes)
  const output = { ...context.output, stderrColumns: columns }
  // The missing file ends the launch before anything is connected.
  const opening = openConsoleCommand(
    { ...context, output },
    { docker: 'shop', commandConfig: '/missing.properties' },
    [],
  )
  expect(notes).toEqual(atOnce)
  await expect(opening).rejects.toThrow('/missing.properties')
  expect(notes).toEqual([...atOnce, ...later])
})
