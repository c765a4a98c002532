import type { Repair, RepairTarget } from '../../../assessment/repair/reading.js'
import type { Cluster } from '../../../kafka/cluster/cluster.js'
import { errorText } from '../../../lib/text/error-text.js'
import { type GuidePorts, readAssessment } from '../../../recovery/guide/read-guide.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { RepairKeeper } from '../../model/services.js'
import { topView } from '../../state/ui-state.js'
import { changeRepair, repairKey, repairTarget, withAssessment } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>

export interface RepairKeeperServices {
  readonly cluster: Cluster
  readonly ports: GuidePorts
  readonly requestTimeoutMs: number
  /** Time between readings at least. ms */
  readonly refreshMs: number
}

/** A reading may take this share of the time at most: a sick cluster is not to be loaded. */
const READING_SHARE = 0.2

export function createRepairKeeper(services: RepairKeeperServices): RepairKeeper {
  let underWay: Promise<unknown> = Promise.resolve()
  let busy = 0
  let stopped = false
  /** Monotonic, ms, by repairKey; none: at once. */
  const dueAt = new Map<string, number>()

  async function read(control: Control, target: RepairTarget): Promise<Repair | null> {
    const key = repairKey(target)
    const state = control.data.repairs.get(key)
    if (state === undefined || stopped) return null
    const startedAt = performance.now()
    changeRepair(control, target, (now) => ({ ...now, reading: true }), 'soon')
    try {
      const { cluster, ports, requestTimeoutMs: durationMs } = services
      const assessment = await readAssessment(cluster, ports, {
        durationMs,
        directories: { ...state, skipsOthers: true },
      })
      changeRepair(control, target, (now) => ({ ...withAssessment(now, assessment), reading: false, failure: null }))
      return control.data.repairs.get(key)?.repair ?? null
    } catch (error) {
      const failure = errorText(error)
      changeRepair(control, target, (now) => ({ ...now, reading: false, failure }))
      return null
    } finally {
      const took = performance.now() - startedAt
      dueAt.set(key, performance.now() + Math.max(services.refreshMs, took / READING_SHARE - took))
    }
  }

  function readNow(control: Control, target: RepairTarget): Promise<Repair | null> {
    busy += 1
    const reading = underWay
      .then(() => read(control, target))
      .finally(() => {
        busy -= 1
      })
    underWay = reading.catch(() => {})
    return reading
  }

  return {
    tick(control) {
      const target = repairTarget(topView(control.ui))
      if (target === null || busy > 0 || stopped) return
      if (performance.now() < (dueAt.get(repairKey(target)) ?? 0)) return
      void readNow(control, target)
    },
    readNow,
    stop() {
      stopped = true
    },
  }
}
