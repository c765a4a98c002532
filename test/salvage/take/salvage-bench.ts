import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { batchesIn, isIntact } from '../../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import { systemProcesses } from '../../../src/lib/files/process-table.js'
import type { SalvageEvent, TakeReport } from '../../../src/salvage/events.js'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import type { ClusterToSave, PlanToSave, TakeOptions } from '../../../src/salvage/take/take.js'
import { takeSalvage } from '../../../src/salvage/take/take-salvage.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'

/** A folder for a salvage, removed when the test has finished. */
export function salvageFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'salvage-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }), 90_000)
  return join(folder, 'salvage')
}

export const OPTIONS: TakeOptions = {
  maxBytesPerSecond: null,
  requestTimeoutMs: 1000,
  timeLimitMs: null,
  stop: null,
  acceptedBrokers: new Set(),
}

export interface Taken {
  readonly report: TakeReport
  readonly events: readonly SalvageEvent[]
}

export async function take(
  cluster: ClusterToSave,
  plan: PlanToSave,
  folder: string,
  options: Partial<TakeOptions> = {},
): Promise<Taken> {
  const ports = { clock: new VirtualClock(), processes: systemProcesses }
  const events: SalvageEvent[] = []
  const report = await takeSalvage(cluster, plan, folder, ports, { ...OPTIONS, ...options }, (event) =>
    events.push(event),
  )
  return { report, events }
}

/** The values of all saved records, by partition: those in the ranges that the manifest names, each as often as it is there. */
export async function savedValues(folder: string): Promise<ReadonlyMap<number, readonly string[]>> {
  const values = new Map<number, string[]>()
  for (const file of (await readManifest(folder)).files) {
    const own = values.get(file.partition) ?? []
    values.set(file.partition, own)
    for (const batch of batchesIn(readFileSync(join(folder, file.path)))) {
      if (!isIntact(batch)) throw new Error(`${file.path}: damaged at ${batch.baseOffset}`)
      for (const { offset, value } of recordsOf(batch)) {
        if (file.ranges.some(({ from, to }) => from <= offset && offset <= to)) own.push(String(value))
      }
    }
  }
  return values
}
