import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { nodeProgressStore } from '../../../src/incident/files/store.js'
import { ACCEPT, logTo, onePartition } from '../../cli/one-partition.js'

const COST = { cut: 20, saved: 20, unknown: 1 }

async function elected() {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const night = await onePartition({ 1: logTo(120), 2: newer, 3: newer })
  await night.run('elect', '--leader', 't-0=2', '--yes', '--json', ...ACCEPT)
  const home = join(night.folder, 'home')
  return { ...night, home, dropReports: () => rm(join(home, 'reports'), { recursive: true }) }
}

test('the incident state has the cost of an election, and needs no report for it', async () => {
  const { json, dropReports } = await elected()
  await dropReports()
  expect((await json('incident', 'show')).totals).toMatchObject(COST)
})

test('an incident of release 0.6 takes in its reports once, for every command', async () => {
  const { json, run, home, dropReports } = await elected()
  await nodeProgressStore(join(home, 'seen')).update('SIMULATED-one', ({ recordsElections: _, ...progress }) => ({
    ...progress,
    partitions: [],
    ledAgain: [],
  }))
  await run('status')
  await dropReports()
  expect((await json('incident', 'show')).totals).toMatchObject(COST)
})
