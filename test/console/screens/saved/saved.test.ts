import { appendFile, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import type { ConsoleControl } from '../../../../src/console/app/screen.js'
import type { ConsoleData } from '../../../../src/console/model/console-data.js'
import type { ConsoleServices } from '../../../../src/console/model/services.js'
import { readFolders, showPage } from '../../../../src/console/screens/saved/read-saved.js'
import { encodeBatch } from '../../../../src/kafka/records/encode-batch.js'
import { rememberSalvage } from '../../../../src/salvage/produce/history-folders.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { batch, type MadeLog, madeSalvage, record } from '../../../salvage/made-salvage.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

let base: ConsoleData
beforeAll(async () => {
  base = await dataOf(loadNamedScenario('save-first'))
})

/** A console whose machine knows one salvage with this log. */
async function withSalvage(log: MadeLog, columns = 80) {
  const { folder: made } = await madeSalvage([log])
  const salvageIndex = await mkdtemp(join(tmpdir(), 'salvage-index-'))
  onTestFinished(() => rm(salvageIndex, { recursive: true }))
  await rememberSalvage(salvageIndex, 'SIMULATED-save-first', made)
  const drawn = new DrawnConsole(base, { columns, rows: 24 })
  const control = {
    get data() {
      return drawn.data
    },
    update(change: (data: ConsoleData) => ConsoleData) {
      drawn.data = change(drawn.data)
    },
    changeList: () => {},
  } as unknown as ConsoleControl<ConsoleData>
  const read = () => readFolders(control, { stepTools: { folders: { salvageIndex } } } as ConsoleServices)
  await read()
  const { folder, manifest } = drawn.data.saved.folders![0]!
  const file = typeof manifest === 'string' ? expect.unreachable(manifest) : manifest.files[0]!
  const page = async (...starts: number[]) => {
    await showPage(control, { folder, file, starts })
    return drawn.data.saved.page!.read
  }
  return { drawn, folder, file, page, read }
}

it('pages through a file without a gap or a repeat, also inside a batch', async () => {
  const offsets = Array.from({ length: 2_100 }, (_, index) => 10 + 2 * index)
  const { page } = await withSalvage({ batches: [batch(offsets.slice(0, 1_500)), batch(offsets.slice(1_500))] })
  const pages: string[][] = []
  for (let from: number | null = 0; from !== null; ) {
    const read = await page(from)
    if (read === null || typeof read === 'string') return expect.unreachable(String(read))
    pages.push(read.records.map(({ key }) => key))
    from = read.next
  }
  expect(pages.map(({ length }) => length)).toEqual([1_000, 1_000, 100])
  expect(pages.flat()).toEqual(offsets.map((offset) => `key-${offset}`))
})

it.each([60, 120])('shows folder, partition and records in %i columns, and escapes what they hold', async (columns) => {
  const hostile = record(7, { key: Buffer.from('\x1b[2Jk'), value: Buffer.from([0x07, 0xff, 0x0a]) })
  const batches = [encodeBatch({ records: [hostile], leaderEpoch: 5 })]
  const { drawn, folder, page } = await withSalvage({ batches }, columns)
  const frames = [drawn.show('saved'), drawn.show('saved-partitions', { folder })]
  await page(0)
  frames.push(drawn.show('saved-records'))
  expect(frames[0]?.text).toMatch(/> +salvage +1 +1 .*earlier/)
  expect(frames[1]?.text).toMatch(/> +ledger-0 +3 /)
  expect(frames[2]?.text).toMatch(/Key +\S+\[2Jk.*Value +\S*\\xff/s)
  for (const { body } of frames) {
    expect(body.filter((line) => line.length > columns || /\p{Cc}/u.test(line))).toEqual([])
  }
})

it('shows no record of a file that was changed after the salvage', async () => {
  const { drawn, folder, file, page } = await withSalvage({ batches: [batch([1, 2])] })
  await appendFile(join(folder, file.path), 'x')
  expect(await page(0)).toMatch(/longer than its manifest says/)
  expect(drawn.show('saved-records').text).toContain('No record is shown.')
})

it('leaves out a salvage of an earlier incident that was deleted', async () => {
  const { drawn, folder, read } = await withSalvage({ batches: [batch([1])] })
  await rm(folder, { recursive: true })
  await read()
  expect(drawn.show('saved').text).toContain('No records are saved for this cluster.')
})
