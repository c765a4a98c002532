import { openJournals } from '../../../src/election/journal/found.js'
import { startJournal, takeOverJournal } from '../../../src/election/journal/journal.js'
import type { HolderState } from '../../../src/lib/files/process-table.js'
import { MemoryStorage } from '../../election/journal/memory-storage.js'

export type End = 'killed' | 'running' | 'restored' | 'finished'

const owner = { pid: 1, host: 'h', bootId: null, startTicks: null, pidNamespace: null }

/** A journal of an election that was killed, restored, or finished; each minute from 2026-01-01 on has one line. */
export async function journalsAfter(end: End) {
  const storage = new MemoryStorage()
  let minute = 0
  const now = () => new Date(Date.UTC(2026, 0, 1, 0, minute++))
  let holder: HolderState = 'running'
  const place = { storage, processes: { self: () => owner, stateOf: () => holder }, now }
  const header = { clusterId: 'c', planId: 'plan', purpose: 'apply', bytes: 10, salvage: '/saved' } as const
  const journal = await startJournal(place, header)
  await journal.append({
    type: 'about-to-elect',
    batch: 1,
    attempt: 1,
    kind: 'unclean',
    partitions: [{ topic: 't', partition: 0 }],
  })
  if (end === 'finished') await journal.close()
  else if (end !== 'running') holder = 'gone'
  if (end === 'restored') {
    const [found] = await openJournals(storage, place.processes)
    await (await takeOverJournal(place, found!)).close()
  }
  return place
}
