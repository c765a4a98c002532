import { PROBE_ANNOTATION } from './held-pod.js'
import type { Pod } from './objects.js'

/** As in a merge patch, null removes an annotation. */
export type AnnotationChanges = Readonly<Record<string, string | null>>

/**
 * The annotations that keep autoscalers from evicting a held pod, in which this program keeps Kafka stopped.
 * Autoscalers prefer to evict a pod that is not ready, and its successor would start Kafka at once.
 */
const EVICTION_GUARDS = [
  { key: 'karpenter.sh/do-not-disrupt', value: 'true', before: 'kafka-recovery/do-not-disrupt-before' },
  {
    key: 'cluster-autoscaler.kubernetes.io/safe-to-evict',
    value: 'false',
    before: 'kafka-recovery/safe-to-evict-before',
  },
] as const

/**
 * The annotations to set with a hold. Each guard's former value is saved in its `before` annotation, empty if it had
 * none. An existing `before` is kept: it comes from a hold that was undone by hand, and has the true former value.
 */
export function annotationsOfHold(
  { metadata: { annotations = {} } }: Pod,
  wasKilledByProbe: boolean,
): AnnotationChanges {
  const guards = EVICTION_GUARDS.flatMap(({ key, value, before }) => [
    [key, value] as const,
    [before, annotations[before] ?? annotations[key] ?? ''] as const,
  ])
  return { ...Object.fromEntries(guards), [PROBE_ANNOTATION]: wasKilledByProbe ? 'true' : null }
}

export function annotationsOfRelease({ metadata: { annotations = {} } }: Pod): AnnotationChanges {
  const restored = EVICTION_GUARDS.filter(({ before }) => before in annotations).flatMap(({ key, before }) => [
    [key, annotations[before] || null] as const,
    [before, null] as const,
  ])
  return { ...Object.fromEntries(restored), [PROBE_ANNOTATION]: null }
}
