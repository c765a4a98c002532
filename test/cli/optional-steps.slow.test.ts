import { expect, test } from 'vitest'
import { lostRack, topicOn } from '../recovery/drive/perform/lost-rack.js'

/** Each optional step in the text, with its command. */
const optionalIn = (text: string) =>
  text
    .split('Optional: ')
    .slice(1)
    .map((step) => step.trim())

test('status ends with the same optional steps as recover, and each command names the servers', async () => {
  const rack = await lostRack([topicOn('payments', [3, 1, 5]), topicOn('ledger', [3, 2, 5])])
  const offered = optionalIn((await rack.recover('--yes')).stdout.replace(/[\s\\]+/g, ' '))
  expect(offered.join(' ')).toMatch(/--step unregister-1 .*declare --broker 1 --disks readable --log-dir PATH /)
  for (const step of offered) expect(step).toContain(`--bootstrap-server ${rack.simulator.bootstrapServers}`)
  for (const options of [[], ['--all']]) {
    const { stdout } = await rack.run('status', ...options)
    expect(optionalIn(stdout.replace(/[\s\\]+/g, ' '))).toEqual(offered)
  }
  const declared = await rack.run('declare', '--broker', '1', '--disks', 'gone')
  expect(declared.stdout).toMatch(/No recovery step is left\.\nOptional: /)
})
