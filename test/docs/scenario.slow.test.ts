import { readFile, writeFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'

const folder = ownFolder()

it('the scenario file of the manual loads, and is recovered as its page says', async () => {
  const [, scenario = ''] = /^```json\n([^`]+)```/m.exec(await readFile('docs/reference/scenarios.md', 'utf8')) ?? []
  await writeFile(folder.path('night.json'), scenario)
  const ran = await recovery('demo', '--scenario', folder.path('night.json'), '--json')
  expect(ran.exit, ran.stderr).toBe(0)
  expect(documentOf(ran)).toMatchObject({
    steps: expect.arrayContaining([
      expect.objectContaining({
        kind: 'elect',
        state: 'done',
        title: expect.stringContaining('broker 2 for orders-0'),
      }),
    ]),
    totals: { cut: 200, saved: 200, produced: 200 },
  })
})
