import { describe, expect, test } from 'vitest'
import { plan } from '../../src/cli/commands/plan.js'
import { uncleanRecovery } from '../../src/cli/commands/unclean-recovery.js'
import { RECOVERY_DEFAULTS } from '../../src/cli/options/recovery.js'
import { EXIT } from '../../src/cli/process/exit.js'
import { scriptContext } from '../assessment/plan/front-ends.js'
import { ownFolder, simulators } from './harness.js'

ownFolder()
const simulated = simulators()

/** Both commands that prefer leaders, in this process. */
const COMMANDS = [
  ['plan', plan],
  ['kafka-unclean-recovery --show-replica-info', uncleanRecovery],
] as const

describe.each(COMMANDS)('a preference that cannot be met: %s', (_, command) => {
  const options = {
    ...RECOVERY_DEFAULTS,
    maxBytesPerSecond: 0,
    allOfflinePartitions: true,
    showReplicaInfo: true,
    dryRun: true,
  }

  test('is named in one warning where the cluster has no such broker or rack', async () => {
    const { simulator } = await simulated('three-lags')
    const notes: string[] = []
    const context = scriptContext(
      () => {},
      (line) => void notes.push(line),
    )
    const preferred = { preferBroker: [1, 99], avoidBroker: [98], preferRack: ['mars'] }
    await command(context, { ...options, ...preferred, bootstrapServer: simulator.bootstrapServers }, [])
    expect(notes.filter((line) => line.includes('preference'))).toEqual([
      'warning: no broker 99 in this cluster: the preference has no effect',
      'warning: no broker 98 in this cluster: the preference has no effect',
      'warning: no known broker in rack mars: the preference has no effect',
    ])
  })

  test('is refused before anything is asked where a broker is both preferred and avoided', async () => {
    const given = { ...options, preferBroker: [2, 3], avoidBroker: [3], bootstrapServer: 'nowhere.invalid:1' }
    await expect(async () =>
      command(
        scriptContext(() => {}),
        given,
        [],
      ),
    ).rejects.toMatchObject({
      exit: EXIT.usage,
      message: '--prefer-broker and --avoid-broker both name broker 3: give only one of them',
    })
  })
})
