import type { RepairFacts } from '../../assessment/repair/facts.js'
import { hasLostAllDisks } from '../../assessment/repair/gate.js'
import type { RepairMethod } from '../../assessment/repair/repair-step.js'
import { disksIn } from '../../incident/disks.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { capitalized } from '../../lib/text/wording.js'
import { declare } from '../drive/declare.js'

/** Declares what a stated method says about the directory, unless the record knows better. Rejects with one line. */
export async function declareMethod(
  { assessment, broker, path, phase, seenEmptiedAt, gate }: RepairFacts,
  method: RepairMethod | null,
  stores: IncidentStores,
): Promise<void> {
  if (method === null || (phase !== 'failed' && phase !== 'away')) return
  if (seenEmptiedAt !== null || hasLostAllDisks(assessment.incident, broker)) return
  const { failedDirs, pending } = disksIn(assessment.incident)(broker)
  const disks = method === 'keep' ? 'intact' : 'emptied'
  const before = pending.find(({ logDir }) => logDir === path)?.disks
  // An old disk that was declared readable stays so when it is replaced.
  if (before === disks || (before === 'readable' && disks === 'emptied')) return
  if (disks === 'intact' && before === undefined && !failedDirs.includes(path)) return
  // "Emptied" would give up an only copy, which takes a write-off by name.
  if (disks === 'emptied' && gate.blockers.some(({ code }) => code === 'onlyCopy')) return
  // The path is the broker's own: whatever this machine has there is not its disk.
  const identify = (): Promise<never> => Promise.reject(new Error(`${path}: was not seen to fail`))
  await declare(assessment, { broker, disks, logDirs: [path], isOldDiskBack: false }, { ...stores, identify })
}

/** Notes that the broker is about to stop or start for this repair, so that no one is asked what became of it. */
export async function expectChange(
  { assessment, broker, path }: RepairFacts,
  kind: 'stop' | 'start',
  stores: IncidentStores,
): Promise<void> {
  const at = new Date()
  const title = `${capitalized(kind)} broker ${broker} for the repair of ${path}.`
  const own = { id: `repair-${at.getTime()}`, kind, title, reason: '', broker, partitions: [] }
  const next = assessment.steps.find((step) => step.kind === kind && step.broker === broker) ?? own
  await record(stores, assessment.view.snapshot.clusterId, { type: 'advised', next, at })
}
