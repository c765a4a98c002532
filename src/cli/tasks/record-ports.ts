import type { Assessment } from '../../assessment/assessment.js'
import { fillCommand } from '../../assessment/repair/repair-commands.js'
import { NO_CHOICES } from '../../assessment/steps/choices.js'
import type { Broker } from '../../kafka/cluster/snapshot.js'
import { configuredHoldMs } from '../../kafka/config/hold-time.js'
import { inStateFolder } from '../../kafka/config/state-folder.js'
import { savedChoices } from '../../recovery/draft-store.js'
import type { DiskDeclarationPorts } from '../../recovery/drive/declarations/statement.js'
import type { HostCommand } from '../../recovery/drive/ports/operator.js'
import { localPorts } from '../../recovery/local-ports.js'
import type { RecordPorts } from '../../recovery/read/ports.js'
import { type ReadOptions, readAssessment } from '../../recovery/read/read-assessment.js'
import { roomForSave } from '../../salvage/folder/room.js'
import type { Connected, Target } from './connected.js'

/** The steps, for a command that is connected and has read some of the cluster already. */
export function assessmentFor(connected: Connected, options: Partial<ReadOptions> = {}): Promise<Assessment> {
  const { cluster, requestTimeoutMs } = connected
  return readAssessment(cluster, recordPortsOf(connected), { durationMs: requestTimeoutMs, ...options })
}

/** The demo stops the simulated brokers itself, and so knows that its stops hold. It ignores the user's drafts. */
export const DEMO_PORTS = { holdMs: 0, choices: () => Promise.resolve(NO_CHOICES) } as const

export function recordPortsOf(target: Omit<Target, 'connect'>): RecordPorts & DiskDeclarationPorts {
  const { memory, journals, servers, recordFolder, hosts } = target
  const ports = localPorts({ folder: recordFolder, memory, journals, servers, hosts })
  const holdMs = configuredHoldMs()
  return {
    ...ports,
    ...(holdMs === null ? {} : { holdMs }),
    choices: (clusterId) => savedChoices(inStateFolder('drafts'), clusterId),
    bytesForSaves: ({ options }) =>
      roomForSave(options?.salvageFolder ?? inStateFolder('salvages')).then(
        ({ usableBytes }) => usableBytes,
        () => null,
      ),
    canInspect: (broker) => inspectCommandOf(target, broker) !== null,
  }
}

/** The profile's inspect command for this broker. Null if none can be filled in, or with --read-only. */
function inspectCommandOf(
  { repairCommands, readOnly }: Pick<Target, 'repairCommands' | 'readOnly'>,
  { id, host }: Pick<Broker, 'id' | 'host'>,
): HostCommand | null {
  const filled = fillCommand(repairCommands, 'inspect', { broker: id, host, logDir: null })
  return filled.kind === 'command' && !readOnly ? { name: 'inspect', argv: filled.argv } : null
}
