// A second process for cluster-store.slow.test.ts. Arguments: package root, folder, broker, and a number of updates or "hang".
import { writeSync } from 'node:fs'

const [root, folder, broker, updates] = process.argv.slice(2)
const { lockFileBriefly } = await import(`${root}/dist/lib/files/folder-lock.js`)
const { systemProcesses } = await import(`${root}/dist/lib/files/process-table.js`)
const { rememberedFactsFileStore } = await import(`${root}/dist/incident/detectors/seen-empty-file.js`)
if (updates === 'hang') await lockFileBriefly(folder, 'seen-empty-c.json', systemProcesses)
writeSync(1, 'ready\n')
await new Promise((resolve) => process.stdin.once('data', resolve))
const store = rememberedFactsFileStore(folder)
for (let number = 0; number < Number(updates); number += 1) {
  const disk = { broker: Number(broker), report: String(number), partitions: [] }
  await store.update('c', (kept) => ({ ...kept, unreadDisks: [...kept.unreadDisks, disk] }))
}
process.stdin.destroy()
