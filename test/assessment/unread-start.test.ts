import { expect, test } from 'vitest'
import { logTo, onePartition } from '../cli/one-partition.js'

test("after someone's unclean election, the start of an unread broker is a named risk without a code", async () => {
  const newer = logTo(40, { 0: 0, 6: 30 })
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { run, text, json, auto } = await onePartition({ 1: newer, 2: newer, 3: logTo(200) }, { state })
  await run('declare', '--broker', '3', '--disks', 'intact')
  expect(await text('recover', '--dry-run')).toMatch(
    /Start broker 3 .* unsaved .*! unsaved: Records that only an unread/,
  )
  expect((await json('status')).steps.at(-1)).toMatchObject({ kind: 'start', accept: [] })
  const asked: object[] = []
  await auto({
    async confirm(request) {
      asked.push(request)
      return 'no'
    },
  })
  expect(asked).toMatchObject([{ kind: 'dryRun', phrase: 'recover cluster' }])
})
