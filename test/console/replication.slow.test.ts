import { expect, test } from 'vitest'
import { ErrorCode } from '../../src/kafka/protocol/error-codes.js'
import { lostRack, topicOn } from '../recovery/drive/perform/lost-rack.js'
import { confirm, press, readConfirmation } from '../terminal/harness/operate.js'
import { shownConsole } from './shown-console.js'

test('the console names each state, undoes a skip, moves the marked partition first, and offers the rest', async () => {
  const rack = await lostRack([topicOn('audit', [3, 1, 5], 1), topicOn('orders', [3, 2, 5], 1)])
  await rack.recover()
  const screen = await shownConsole(
    { server: ['--bootstrap-server', rack.simulator.bootstrapServers] },
    { columns: 140, rows: 50 },
  )
  expect(screen.lines()[0]).toContain('2 under-replicated')
  await press(screen, 'j', /> +orders-0/)
  await press(screen, ' ', '1 marked')
  await press(screen, '2', 'Next: Restore full replication of orders-0 and audit-0')
  screen.send('s')
  await confirm(screen)
  await screen.waitFor('FINISHED  Online, but not fully replicated')
  screen.send('s')
  await confirm(screen)
  await screen.waitFor('Next: Restore full replication')
  screen.send('r')
  expect((await readConfirmation(screen)).text).toMatch(/copies 19 KiB of orders, audit to broker 4/)
  await confirm(screen)
  await screen.waitFor(/FINISHED {2}Recovered.*is whole.*Press r for these optional steps/s)
  screen.send('r')
  expect((await readConfirmation(screen)).text).toContain('Unregister broker 1')
  await confirm(screen)
  await screen.waitFor('Unregister broker 2')
  await readConfirmation(screen)
  rack.simulator.addFault({ api: 'UnregisterBroker', error: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  await confirm(screen)
  await screen.waitFor('FAILED')
})
