import { systemClock } from '../../lib/clock.js'
import { systemProcesses } from '../../lib/files/process-table.js'
import type { SalvageReport } from '../../salvage/events.js'
import type { ClusterToSave, PlanToSave } from '../../salvage/take/take.js'
import { takeSalvage } from '../../salvage/take/take-salvage.js'
import type { SalvageOptions } from '../options/salvage.js'
import type { CommandContext } from '../process/context.js'
import { startProgress } from './progress.js'

export interface SalvageLimits extends SalvageOptions {
  /** ms */
  readonly timeLimitMs?: number
}

/** Saves what a plan loses, with progress on stderr. A signal ends it at once: what was saved stays, and the same plan goes on there. */
export async function saveWithProgress(
  { output, interruption }: CommandContext,
  { cluster, requestTimeoutMs }: { readonly cluster: ClusterToSave; readonly requestTimeoutMs: number },
  plan: PlanToSave,
  folder: string,
  options: SalvageLimits,
): Promise<SalvageReport> {
  const progress = startProgress(output)
  const ports = { clock: systemClock, processes: systemProcesses }
  const taken = {
    maxBytesPerSecond: options.maxBytesPerSecond === 0 ? null : options.maxBytesPerSecond,
    requestTimeoutMs,
    timeLimitMs: options.timeLimitMs ?? null,
    stop: interruption.signal,
    acceptedBrokers: new Set(options.readFailingBroker),
  }
  try {
    const report = await takeSalvage(cluster, plan, folder, ports, taken, progress.salvage)
    if (!interruption.signal.aborted) return report
    // Its report would say so of each partition.
    output.note(`${folder}: what was saved stays. To go on, run the same command again.`)
    throw interruption.signal.reason
  } finally {
    progress.stop()
  }
}
