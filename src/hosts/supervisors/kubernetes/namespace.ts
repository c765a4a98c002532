import { z } from 'zod'
import { KubectlError, kubectlJson, type Scope } from './kubectl.js'
import { claimSchema, configMapSchema, type Objects, ownerSchema, podSchema } from './objects.js'

export const STRIMZI_CLUSTER_LABEL = 'strimzi.io/cluster'

/** kubectl prints a list, or the object itself if one name was asked for, or nothing. */
function itemsOf<Item>(item: z.ZodType<Item>): z.ZodType<Item[]> {
  return z.union([
    z.object({ items: z.array(item) }).transform(({ items }) => items),
    item.transform((one) => [one]),
    z.null().transform((): Item[] => []),
  ])
}

const objectsSchema = itemsOf(z.discriminatedUnion('kind', [podSchema, claimSchema, ...ownerSchema.options]))

/** @throws HostError */
export async function readObjects(scope: Scope): Promise<Objects> {
  const all = await kubectlJson(scope, ['get', 'pods,statefulsets.apps,persistentvolumeclaims'], objectsSchema)
  const hasStrimzi = all.some(({ metadata }) => metadata.labels?.[STRIMZI_CLUSTER_LABEL] !== undefined)
  return {
    pods: all.filter((one) => one.kind === 'Pod'),
    owners: [...all.filter((one) => one.kind === 'StatefulSet'), ...(hasStrimzi ? await readPodSets(scope) : [])],
    claims: all.filter((one) => one.kind === 'PersistentVolumeClaim'),
  }
}

/** Claims keep Strimzi's label after it was uninstalled, and its early versions have no pod sets. */
function readPodSets(scope: Scope): Promise<Objects['owners']> {
  return kubectlJson(scope, ['get', 'strimzipodsets.core.strimzi.io'], itemsOf(ownerSchema)).catch((error: unknown) => {
    if (error instanceof KubectlError && error.reason === 'NotFound') return []
    throw error
  })
}

/** The data of ConfigMaps, by their names. */
export type ConfigMaps = ReadonlyMap<string, Readonly<Record<string, string>>>

/** Those of the ConfigMaps that exist. */
export async function readConfigMaps(scope: Scope, names: readonly string[]): Promise<ConfigMaps> {
  if (names.length === 0) return new Map()
  const wanted = [...new Set(names)].map((name) => `configmaps/${name}`)
  const found = await kubectlJson(scope, ['get', ...wanted, '--ignore-not-found'], itemsOf(configMapSchema))
  return new Map(found.map(({ metadata, data = {} }) => [metadata.name, data]))
}

const eventSchema = z.object({
  involvedObject: z.object({ uid: z.string().optional(), fieldPath: z.string().optional() }),
  type: z.string().optional(),
  reason: z.string().optional(),
  message: z.string().default(''),
  lastTimestamp: z.string().nullish(),
})

export type ObjectEvent = z.infer<typeof eventSchema>

/** The events of the namespace, oldest first. Kubernetes keeps them for an hour by default. */
export async function readEvents(scope: Scope): Promise<ObjectEvent[]> {
  const events = await kubectlJson(scope, ['get', 'events'], itemsOf(eventSchema))
  return events.sort((a, b) => (a.lastTimestamp ?? '').localeCompare(b.lastTimestamp ?? ''))
}
