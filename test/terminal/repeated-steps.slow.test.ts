import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { bin } from '../cli/harness.js'
import { runInProcess } from '../cli/in-process.js'
import { type Played, played } from '../cli/played.js'
import { press, readConfirmation } from './harness/operate.js'
import { type ScreenProgram, startProgram } from './harness/screen-program.js'

// The console takes over a recovery in which the command line has done the work of the next step already.

/** Opens the console, and takes the next step by itself. */
async function enterOn(title: string, { folder }: Played, connection: readonly string[]): Promise<ScreenProgram> {
  const screen = startProgram(process.execPath, [bin('kafka-recovery'), ...connection], {
    env: { KAFKA_RECOVERY_HOME: join(folder, 'home') },
  })
  onTestFinished(() => screen.dispose())
  await screen.waitFor(title)
  screen.send('r')
  await readConfirmation(screen)
  await press(screen, 'steps\r', (lines) => !lines.join().includes('Approve'))
  return screen
}

it('a replay with nothing to send needs no confirmation', async () => {
  const night = await played(loadNamedScenario('longest-is-not-best'))
  await night.walk(async ({ kind }) => kind !== 'produce')
  const [salvage = ''] = await readdir(join(night.folder, 'saved'))
  await night.runAsColleague('salvage', 'produce', join(night.folder, 'saved', salvage), '--yes')
  const sent = night.writes.length
  const screen = await enterOn('Next step: Replay', night, night.server)
  await screen.waitFor('FINISHED  Online, but not fully replicated')
  expect(night.writes).toHaveLength(sent)
})

it('a start command that has run is not run again', async () => {
  const night = await played(loadNamedScenario('wait-for-the-return'))
  const [script, log] = [join(night.folder, 'host.sh'), join(night.folder, 'host.log')]
  await writeFile(script, `echo "$@" >> ${log}`)
  await night.run('profiles', 'add', 'night', '--repair-start', `sh ${script} start {broker}`)
  await night.run('declare', '--broker', '1', '--disks', 'intact')
  await runInProcess([
    'kafka-recovery',
    'recover',
    '--profile',
    'night',
    '--yes',
    '--accept',
    'unreadLog',
    '--time-limit-ms',
    '1500',
  ])
  const screen = await enterOn('Start broker 1', night, ['--profile', 'night'])
  await screen.waitFor('command for this step ran at')
  expect(await readFile(log, 'utf8')).toBe('start 1\n')
})
