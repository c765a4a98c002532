import { expect, test } from 'vitest'
import { quorumSite } from './quorum-site.js'
import { testRebuilds } from './rebuild-quorum-cases.js'

testRebuilds('4.4.0')

test('dedicated voters of a static quorum move, and the brokers are restarted with the new addresses', async () => {
  const site = await quorumSite({ version: '4.4.0', controllers: 3 })
  await site.moveVoters()
  await site.untilQuorumIsLost()
  expect(await site.recover('new addresses')).toMatch(/Start controller 10\d.+Stop node 1\..+Stop node 2\./)
  await site.expectWhole()
})
