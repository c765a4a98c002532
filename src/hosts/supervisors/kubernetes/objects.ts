import { z } from 'zod'

// These schemas keep unknown fields and add no defaults, so that a copy of a parsed object equals the original.
const object = z.looseObject
const text = z.string().optional()
const count = z.number().optional()
const texts = z.record(z.string(), z.string()).optional()
const list = <Item extends z.ZodType>(item: Item) => z.array(item).optional()
const named = object({ name: z.string() })
const time = z.string().nullish()

const templateMetadata = object({ labels: texts, annotations: texts })
const metadata = templateMetadata.extend({
  name: z.string(),
  uid: z.string(),
  resourceVersion: z.string(),
  generation: count,
  creationTimestamp: time,
  deletionTimestamp: time,
  ownerReferences: list(named.extend({ kind: z.string(), uid: z.string(), controller: z.boolean().optional() })),
})
const conditions = list(object({ type: text, status: text, reason: text, message: text }))
const securityContext = object({ runAsUser: count, runAsGroup: count, fsGroup: count }).optional()
const keyRef = named.extend({ key: z.string() }).optional()

const container = named.extend({
  image: text,
  command: list(z.string()),
  args: list(z.string()),
  workingDir: text,
  lifecycle: object({ preStop: z.unknown().optional() }).optional(),
  resources: object({ limits: texts }).optional(),
  env: list(
    named.extend({
      value: text,
      valueFrom: object({
        fieldRef: object({ fieldPath: z.string() }).optional(),
        configMapKeyRef: keyRef,
        secretKeyRef: keyRef,
        resourceFieldRef: object({ resource: z.string() }).optional(),
      }).optional(),
    }),
  ),
  envFrom: list(object({ prefix: text, configMapRef: named.optional(), secretRef: named.optional() })),
  volumeMounts: list(named.extend({ mountPath: z.string(), subPath: text })),
  securityContext,
})

const podSpec = object({
  containers: z.array(container),
  initContainers: list(container),
  ephemeralContainers: list(container),
  volumes: list(
    named.extend({
      persistentVolumeClaim: object({ claimName: z.string() }).optional(),
      secret: object({ secretName: text }).optional(),
      projected: object({ sources: list(object({ secret: named.optional() })) }).optional(),
      configMap: named.extend({ items: list(object({ key: z.string(), path: z.string() })) }).optional(),
    }),
  ),
  nodeName: text,
  hostname: text,
  subdomain: text,
  terminationGracePeriodSeconds: count,
  securityContext,
})

const containerState = object({
  waiting: object({ reason: text, message: text }).optional(),
  running: object({ startedAt: time }).optional(),
  terminated: object({ exitCode: z.number(), reason: text, startedAt: time, finishedAt: time }).optional(),
}).optional()
const containerStatuses = list(
  named.extend({
    ready: z.boolean(),
    restartCount: z.number(),
    containerID: text,
    imageID: text,
    state: containerState,
    lastState: containerState,
  }),
)

export const podSchema = object({
  kind: z.literal('Pod'),
  metadata,
  spec: podSpec,
  status: object({
    phase: text,
    reason: text,
    message: text,
    podIP: text,
    hostIP: text,
    conditions,
    containerStatuses,
    initContainerStatuses: containerStatuses,
    ephemeralContainerStatuses: containerStatuses,
  }),
})

const statefulSet = object({
  kind: z.literal('StatefulSet'),
  metadata,
  spec: object({
    replicas: z.number(),
    serviceName: text,
    ordinals: object({ start: count }).optional(),
    selector: object({ matchLabels: texts }),
    template: object({ metadata: templateMetadata, spec: podSpec }),
    volumeClaimTemplates: list(object({ metadata: named })),
    persistentVolumeClaimRetentionPolicy: object({ whenDeleted: text, whenScaled: text }).optional(),
    podManagementPolicy: text,
    updateStrategy: object({ type: text }).optional(),
  }),
  status: object({ observedGeneration: count, currentRevision: text, updateRevision: text }).optional(),
})

const podDefinition = object({ metadata: templateMetadata.extend({ name: z.string() }), spec: podSpec })

const strimziPodSet = object({
  kind: z.literal('StrimziPodSet'),
  metadata,
  spec: object({ pods: z.array(podDefinition) }),
})

export const ownerSchema = z.discriminatedUnion('kind', [statefulSet, strimziPodSet])

export const claimSchema = object({
  kind: z.literal('PersistentVolumeClaim'),
  metadata,
  spec: object({ accessModes: list(z.string()), storageClassName: text }),
  status: object({ phase: text }),
})

export const configMapSchema = object({ kind: z.literal('ConfigMap'), metadata, data: texts })

export type Pod = z.infer<typeof podSchema>
/** A pod as it exists, or as its owner would create it. */
export type PodDefinition = z.infer<typeof podDefinition>
export type Container = z.infer<typeof container>
export type ContainerStatus = NonNullable<z.infer<typeof containerStatuses>>[number]
export type Owner = z.infer<typeof ownerSchema>
type Claim = z.infer<typeof claimSchema>

/** One reading of a namespace. */
export interface Objects {
  readonly pods: readonly Pod[]
  readonly owners: readonly Owner[]
  readonly claims: readonly Claim[]
}
