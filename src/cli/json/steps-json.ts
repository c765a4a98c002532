import type { RecoveryAdvice, Step, StepRiskCode } from '../../assessment/steps/step.js'
import type { StepSummary } from '../../incident/state/progress.js'
import { type TopicPartition, topicPartitionOf } from '../../kafka/cluster/snapshot.js'
import type { PerformedStep } from '../../recovery/drive/drive-session.js'

/** A recovery step in the JSON output. docs/reference/scripts.md explains each key under "Steps". */
export interface StepJson {
  readonly id: string
  readonly state: Step['state'] | 'done'
  readonly kind: string
  readonly title: string
  readonly reason: string
  readonly broker: number | null
  readonly partitions: readonly TopicPartition[]
  readonly args: readonly string[] | null
  readonly accept: readonly StepRiskCode[]
  readonly optional: boolean
  /** The logs that the broker's start can truncate, and that no one has read. */
  readonly unread?: readonly TopicPartition[]
  readonly question?: string
  readonly logDir?: string | null
  readonly disks?: readonly { readonly path: string | null; readonly disks: string }[]
  readonly controllerOnly?: readonly number[]
  readonly restoreRoles?: true
  /** The broker is starting already, and must not be started again. */
  readonly inProgress?: true
  /** The stopped brokers whose disks the stray logs on this broker match. */
  readonly formerIds?: readonly number[]
}

export function stepsToJson({ done, steps }: RecoveryAdvice): StepJson[] {
  return [
    ...done.map((step): StepJson => ({ ...common(step), state: 'done', args: null, accept: [], optional: false })),
    ...steps.map(
      ({ state, args, accept, isOptional, action, ...step }): StepJson => ({
        ...common(step),
        state,
        args,
        accept,
        optional: isOptional,
        ...(action.kind === 'declare' ? { question: action.question, logDir: action.logDir } : {}),
        ...(action.kind === 'start' ? { disks: action.changed } : {}),
        ...('unread' in action ? { unread: action.unread.map(topicPartitionOf) } : {}),
        ...('controllerOnly' in action ? { controllerOnly: action.controllerOnly } : {}),
        ...('formerIds' in action ? { formerIds: action.formerIds } : {}),
        ...('isUnderWay' in action ? { inProgress: action.isUnderWay } : {}),
        ...('restoreRoles' in action ? { restoreRoles: action.restoreRoles } : {}),
      }),
    ),
  ]
}

export type PerformedJson = ReturnType<typeof performedToJson>[number]

export function performedToJson(performed: readonly PerformedStep[]) {
  return performed.map(({ step: { id }, outcome: { isDone, text, notes, undo } }) => ({
    id,
    done: isDone,
    text,
    notes,
    ...(undo !== undefined && { undo }),
  }))
}

function common({ id, kind, title, reason, broker, partitions }: StepSummary): StepSummary {
  return {
    id,
    kind,
    title,
    reason,
    broker,
    partitions: partitions.map(topicPartitionOf),
  }
}
