import { mkdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { oldDiskFate } from '../../../../src/console/screens/repair/repair-actions.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { ownFolder, recovery } from '../../../cli/harness.js'
import { played, unwrapped } from '../../../cli/played.js'

const { path } = ownFolder()
const target = { broker: 1, path: '/data/b' }

test.each(['up', 'down'])(
  'the command in the method prompt has a disk saved that was declared emptied, with its broker %s',
  async (state) => {
    const { events: _, ...scenario } = loadNamedScenario('failing-directory')
    const { simulator, server } = await played(scenario)
    const run = (...words: readonly string[]) => recovery(...words, ...server)
    await run('status')
    await simulator.apply({ failLogDir: target })
    await run('status')
    if (state === 'down') await simulator.apply({ brokerDown: 1 })
    const mounted = path(state)
    mkdirSync(mounted)
    await simulator.writeDisk(1, target.path, mounted)
    const kinds = async () =>
      JSON.parse((await run('status', '--json')).stdout).steps.map(({ kind }: { kind: string }) => kind)
    const advice = async () =>
      unwrapped((await run('repair', '--broker', '1', '--log-dir', target.path, '--method', 'replace', '--all')).stdout)

    expect(await run('declare', '--broker', '1', '--disks', 'emptied', '--log-dir', target.path)).toMatchObject({
      exit: 0,
    })
    expect(await kinds()).not.toContain('inspect')
    expect(await advice()).toContain('use salvage take')

    const words = oldDiskFate({ ...target, declared: 'emptied' }, (given) => given).flatMap((block) =>
      'command' in block ? block.command : [],
    )
    expect(await run(...words.map((word) => (word === 'MOUNTED_DIR' ? mounted : word)))).toMatchObject({ exit: 0 })
    expect(await kinds()).toContain('inspect')
    expect(await advice()).not.toContain('use salvage take')
  },
)
