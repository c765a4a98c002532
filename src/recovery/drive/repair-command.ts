import type { RepairFacts } from '../../assessment/repair/facts.js'
import { hasLostAllDisks } from '../../assessment/repair/gate.js'
import type { RepairMethod } from '../../assessment/repair/method.js'
import type { Repair } from '../../assessment/repair/repair.js'
import { type RunAsked, runCondition, runConfirmation, runRefusal } from '../../assessment/repair/run-refusal.js'
import type { CommandExit, CommandResult } from '../../hosts/run-command.js'
import { brokerDisksLookup } from '../../incident/disks.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { capitalized } from '../../lib/text/wording.js'
import { recordDiskDeclaration } from './declare.js'
import type { HostCommand, Operator } from './operator.js'
import { brokerDiskAccess, type DrivePorts } from './performing.js'
import { confirmAndRunHostCommand } from './run-host-command.js'
import { BrokerStartWatch } from './start-watch.js'
import { shutdownProbe } from './watched-command.js'

export interface RepairCommandRequest extends RunAsked {
  readonly command: HostCommand
  readonly timeLimitMs?: number | undefined
  /** Extra lines that the confirmation shows. */
  readonly notes?: readonly string[]
  /** Reads the cluster again, and returns the current state of the repair. */
  readAgain(): Promise<Repair>
  /** Called right before the command runs. The demo uses it to repair its simulated disk. */
  prepare?(): Promise<void>
}

export function assertRepairCommandAllowed(repair: Repair, order: RepairCommandRequest): void {
  const why = runRefusal(order.command.name, repair, order)
  if (why !== null) throw new RefusedError('step', `${why}; nothing was run`)
}

/** Confirms, checks again, runs and records a repair command. Null if it is declined. @throws RefusedError if it must not run */
export async function confirmAndRunRepairCommand(
  operator: Operator,
  stores: IncidentStores & Pick<DrivePorts, 'hosts'>,
  shown: Repair,
  order: RepairCommandRequest,
): Promise<CommandResult | null> {
  const { command, timeLimitMs, notes = [] } = order
  const { name, argv } = command
  const { broker, path } = shown
  assertRepairCommandAllowed(shown, order)
  let repair = shown
  let startedAt = new Date()
  const failures: unknown[] = []
  const failed = (error: unknown): void => void failures.push(error)
  // A repair that keeps the directory performs its start step with the restart command.
  const run = { broker, path, step: name === 'restart' ? 'start' : name, argv }
  const recordRun = async ({ end, durationMs }: CommandExit): Promise<void> =>
    stores.runs?.add(shown.assessment.reading.snapshot.clusterId, { ...run, startedAt, end, durationMs })
  const starts = name === 'start' || name === 'restart'
  const isWatched = starts && shown.assessment.reading.hostsVia !== undefined
  const watch = isWatched ? new BrokerStartWatch(broker, () => brokerDiskAccess(stores.hosts, shown.assessment)) : null
  const result = await confirmAndRunHostCommand(operator, {
    probe: name === 'stop' ? shutdownProbe(broker, shown.assessment, stores.hosts) : async () => watch?.state() ?? null,
    command,
    timeLimitMs,
    phrase: runConfirmation(name, broker, shown.method),
    notes: [runCondition(name, shown) ?? [], notes].flat(),
    async begin() {
      await watch?.begin()
      if (operator.takesTimeToAnswer && name !== 'checkDisk') repair = await order.readAgain()
      assertRepairCommandAllowed(repair, order)
      if (repair.method !== shown.method) {
        throw new RefusedError('step', 'the method has changed: read the steps again; nothing was run')
      }
      // A start or restart declares the disks by the method named in this request, which its confirmation covers. Any
      // other command declares them only if a method is set in the repair's `choices`.
      await declareDisksFromRepairMethod(repair, starts ? order.method : repair.choices.method, stores).catch(failed)
      if (name !== 'checkDisk') await expectChange(repair, name === 'start' ? 'start' : 'stop', stores).catch(failed)
      await order.prepare?.()
      startedAt = new Date()
      // The command keeps running if this program is killed, so the run is recorded before it begins.
      await recordRun({ end: { kind: 'notSeen' }, durationMs: null }).catch(() => {})
    },
  })
  if (result === null) return null
  await recordRun(result).catch(failed)
  if (name === 'restart') await expectChange(repair, 'start', stores).catch(failed)
  if (failures.length > 0) {
    operator.progress({ type: 'warning', text: `this run cannot be recorded: ${errorText(failures[0])}` })
  }
  return result
}

/**
 * Declares the directory intact or emptied, as the repair method implies, while it is offline or its broker is away. It
 * declares nothing if the directory was seen emptied, all disks of the broker are lost, or the declaration adds
 * nothing. It never declares a readable disk, or one with the only copy of a partition, as emptied.
 */
export async function declareDisksFromRepairMethod(
  { assessment, broker, path, phase, seenEmptiedAt, gate }: RepairFacts,
  method: RepairMethod | null,
  stores: IncidentStores,
): Promise<void> {
  if (method === null || (phase !== 'failed' && phase !== 'away')) return
  if (seenEmptiedAt !== null || hasLostAllDisks(assessment.incident, broker)) return
  const { failedDirs, pending } = brokerDisksLookup(assessment.incident)(broker)
  const disks = method === 'keep' ? 'intact' : 'emptied'
  const before = pending.find(({ logDir }) => logDir === path)?.disks
  // An old disk that was declared readable keeps that state after it is replaced, because records can still be saved from it.
  if (before === disks || (before === 'readable' && disks === 'emptied')) return
  if (disks === 'intact' && before === undefined && !failedDirs.includes(path)) return
  // Declaring "emptied" would give up the only copy of a partition. The operator has to declare that loss explicitly.
  if (disks === 'emptied' && gate.blockers.some(({ code }) => code === 'onlyCopy')) return
  // `identify` always rejects, so that a local directory with the same path is not mistaken for the broker's disk.
  const identify = (): Promise<never> => Promise.reject(new Error(`${path}: was not seen to fail`))
  await recordDiskDeclaration(
    assessment,
    { broker, disks, logDirs: [path], isOldDiskBack: false },
    { ...stores, identify },
  )
}

/** Records that the broker is about to stop or start for this repair, so that the steps do not ask why its state changed. */
async function expectChange(
  { assessment, broker, path }: RepairFacts,
  kind: 'stop' | 'start',
  stores: IncidentStores,
): Promise<void> {
  const at = new Date()
  const title = `${capitalized(kind)} broker ${broker} for the repair of ${path}.`
  const own = { id: `repair-${at.getTime()}`, kind, title, reason: '', broker, partitions: [] }
  const next = assessment.steps.find((step) => step.kind === kind && step.broker === broker) ?? own
  await record(stores, assessment.reading.snapshot.clusterId, {
    type: 'advised',
    next,
    missingFolders: assessment.reading.missingFolders,
    at,
  })
}
