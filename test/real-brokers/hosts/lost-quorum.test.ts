import { expect, test } from 'vitest'
import { quorumSite } from './quorum-site.js'

// The gate has time for one rebuild. The others are in rebuild-quorum-cases.ts.
test('two of three dedicated voters are replaced, and no client notices', async () => {
  const site = await quorumSite({ version: '4.4.0', controllers: 3, dynamic: true })
  const expectNoFailedWrite = await site.produceMeanwhile()
  await site.replace(101, 102)
  await site.untilQuorumIsLost()
  expect(await site.recover('lost majority')).toMatch(
    /rebuilt the quorum on node 100.+Node 101 is a voter.+Node 102 is a voter/,
  )
  await site.expectWhole()
  await expectNoFailedWrite()
})
