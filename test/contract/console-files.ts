import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { moduleLoader } from './release-modules.js'

/**
 * Stores a draft, and a report where the release's command line keeps none. Only the console writes these, so this
 * calls the release's own writers, with plan.json and elected.json of `work`.
 */
export async function writeConsoleFiles(root: string, work: string): Promise<void> {
  const load = moduleLoader(root)
  const { parseElectFile } = await load('election/files/elect-file.js', 'recovery/files/elect-file.js')
  const { nodeDraftStorage } = await load('recovery/draft-store.js', 'recovery/drafts/node-draft-storage.js')
  const { plan } = await parseElectFile(readFileSync(join(work, 'plan.json')), 'plan.json')
  const choices = [
    { kind: 'leader', planned: plan.partitions[0] },
    { kind: 'accepted', codes: ['contested'], planned: plan.partitions[1] },
    { kind: 'takenOut' },
  ]
  const entries = new Map(choices.map((choice, partition) => [`t-${partition}`, { topic: 't', partition, choice }]))
  await nodeDraftStorage(join(work, 'home/drafts')).save({ clusterId: plan.clusterId, entries }, new Date())

  const reports = join(work, 'home/reports')
  if (existsSync(reports)) return
  const { reportFileText } = await load('election/files/report-json.js', 'recovery/files/report-json.js')
  const report: unknown = JSON.parse(readFileSync(join(work, 'elected.json'), 'utf8'))
  const endedAt = new Date()
  const name = `report-${endedAt.toISOString().replace(/[:.]/g, '')}-${plan.planId.slice(0, 8)}.json`
  mkdirSync(reports)
  writeFileSync(join(reports, name), reportFileText(report, plan, endedAt))
}
