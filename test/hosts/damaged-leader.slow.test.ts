import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runInProcess } from '../cli/in-process.js'
import { unwrapped } from '../cli/played.js'
import { OUTAGE, onHosts } from './on-hosts.js'

/** The last leader has zeros in its newest segment of orders-0. Broker 2 has 60 of its 90 records. */
async function damaged(stopped: string, share = 0.3) {
  const staged = await onHosts({ ...OUTAGE, brokers: [{ ...OUTAGE.brokers[0], stopped }, OUTAGE.brokers[1]] })
  const segment = join(staged.disk.b, 'orders-0', '00000000000000000000.log')
  const bytes = readFileSync(segment)
  const from = Math.floor(share * bytes.length)
  writeFileSync(segment, bytes.fill(0, from, from + 100))
  return staged
}

test.each(['clean', 'kill'])('after a %s stop, a whole follower leads instead of a damaged log', async (stop) => {
  const { run, json } = await damaged(stop)
  await run('recover', '--yes', '--step', 'inspect-1')
  const { steps } = await json('status')
  const kinds = steps.flatMap(({ kind, partitions }: { kind: string; partitions: { partition: number }[] }) =>
    partitions.some(({ partition }) => partition === 0) ? kind : [],
  )
  expect(kinds.slice(0, 2).sort()).toEqual(['elect', 'save'])
  await run('recover', '--yes', '--accept', 'committedLoss,betterMissing')
  const shown = JSON.parse((await runInProcess(['kafka-recovery', 'incident', 'show', '--json'])).stdout)
  expect(shown.partitions[0]).toMatchObject({ partition: 0, cut: 30, saved: 30 })
})

test.each([0, 0.6])('a log that is damaged at %d of its size is not called unread or lost', async (share) => {
  const { run } = await damaged('kill', share)
  await run('recover', '--yes', '--accept', 'committedLoss,betterMissing')
  const shown = unwrapped((await runInProcess(['kafka-recovery', 'incident', 'show'])).stdout)
  expect(shown).toMatch(/Not read nothing.*orders-0 .* broker 1: damaged/)
})
