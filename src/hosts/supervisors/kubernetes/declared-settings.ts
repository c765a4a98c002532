import { posix } from 'node:path'
import { BITNAMI, clusterIdIn, settingsInVariables } from '../../image-layouts.js'
import { valuesIn } from '../../layout.js'
import type { ConfigMaps } from './namespace.js'
import { claimNamesOf, commandOf, dnsNameOf, type Member, mountOf, ordinalOf, type PodSettings } from './node.js'
import type { Container } from './objects.js'
import { expandReferences, followScript, isKnown, unknown, variablesOf } from './variables.js'

/** Bitnami's chart mounts its template of the settings here, in the init container that completes it. */
const CHART_TEMPLATE = '/configmaps/server.properties'

/** The ConfigMaps from which a pod may take settings. */
export function configMapNamesOf({ definition: { spec }, container }: Member): string[] {
  return [
    ...(spec.volumes ?? []).map(({ configMap }) => configMap),
    ...(container.envFrom ?? []).map(({ configMapRef }) => configMapRef),
    ...(container.env ?? []).map(({ valueFrom }) => valueFrom?.configMapKeyRef),
  ].flatMap((reference) => reference?.name ?? [])
}

/**
 * The settings that a pod's objects declare. A container that does not run allows no exec, and has lost the file that
 * it generated, so nothing else shows them in a crash loop.
 * @param namedFile the value of --server-properties
 * @param generated the settings file as it was read from the pod's volume
 */
export function declaredSettings(
  member: Member,
  namespace: string,
  maps: ConfigMaps,
  namedFile?: string,
  generated?: string,
): PodSettings {
  const { container, layout } = member
  const read = (path: string): string | undefined => mountedFile(member, container, path, maps)
  const given = variablesOf(member, container, namespace, maps)
  const command = commandOf(container).map((word) => read(word) ?? expandReferences(word, given))
  const { variables, words } = followScript(command.join('\n'), given)
  const start = words.findIndex((word) => /kafka-server-start(\.sh)?$/.test(word))
  const ownFile = namedFile ?? (start < 0 ? undefined : words[start + 1])
  const paths = ownFile === undefined ? [layout.mountedFile, layout.settingsFile] : [ownFile]
  const mounted = paths.map(read).find((text) => text !== undefined) ?? generated
  const content = mounted ?? (layout === BITNAMI ? chartSettings(member, namespace, maps) : undefined)
  const isIgnored = ownFile !== undefined && mounted !== undefined
  const fromVariables = isIgnored ? '' : settingsInVariables(layout, variables)
  const overrides = words.filter((_, index) => words[index - 1] === '--override')
  const parts = [...(layout.variablesWin ? [content, fromVariables] : [fromVariables, content]), ...overrides]
  const values = new Map(valuesIn(parts.join('\n\n'), `the settings of pod ${member.name}`))

  const clusterId = clusterIdIn(variables) ?? read(posix.join(layout.mountedFile, '../cluster.id'))
  if (isKnown(clusterId)) values.set('cluster.id', clusterId)
  const hasHiddenVariables =
    container.envFrom?.some(({ configMapRef }) => !maps.has(configMapRef?.name ?? '')) ||
    words.some((word) => ['.', 'source', 'eval'].includes(word))
  const hasHiddenFile = mounted === undefined && (ownFile !== undefined || isPrepared(member, paths))
  const isUsualStart = command.length === 0 || ownFile !== undefined || words.includes(layout.runScript)
  const isComplete = isUsualStart && !hasHiddenVariables && !hasHiddenFile
  if (isComplete && layout.logDir !== null && !values.has('log.dir')) {
    // Other images take Bitnami's variables too. An unused claim shows that the guess of a layout may be wrong.
    const isDoubtful =
      mountOf(member, layout.logDir) === null &&
      claimNamesOf(member.definition).length > 0 &&
      !words.includes(layout.runScript)
    values.set('log.dir', isDoubtful ? unknown('log.dir') : layout.logDir)
  }
  return { file: ownFile ?? layout.settingsFile, values, isComplete }
}

/** Whether one of the files may come from a Secret, a missing ConfigMap or an init container. */
function isPrepared(member: Member, paths: readonly string[]): boolean {
  return paths.some((path) => {
    const { volume } = mountOf(member, path) ?? {}
    if (volume === undefined || volume.persistentVolumeClaim !== undefined) return false
    const initMounts = member.definition.spec.initContainers?.flatMap(({ volumeMounts = [] }) => volumeMounts) ?? []
    return volume.emptyDir === undefined || initMounts.some(({ name }) => name === volume.name)
  })
}

/** The content of a file that a container mounts from a ConfigMap. */
function mountedFile({ definition }: Member, container: Container, path: string, maps: ConfigMaps): string | undefined {
  const mount = mountOf({ definition, container }, path)
  if (mount?.volume?.configMap === undefined) return undefined
  const { name, items } = mount.volume.configMap
  const key = items === undefined ? mount.inVolume : items.find((item) => item.path === mount.inVolume)?.key
  return maps.get(name)?.[key ?? '']
}

/**
 * Completes the settings template as the init container of Bitnami's chart does, but leaves out the passwords and the
 * external listener.
 */
function chartSettings(member: Member, namespace: string, maps: ConfigMaps): string | undefined {
  for (const container of member.definition.spec.initContainers ?? []) {
    const template = mountedFile(member, container, CHART_TEMPLATE, maps)
    if (template === undefined) continue
    const variables = variablesOf(member, container, namespace, maps)
    const host = `${dnsNameOf(member, namespace)}.${variables.get('CLUSTER_DOMAIN') ?? 'cluster.local'}`
    const id = Number(variables.get('KAFKA_MIN_ID')) + ordinalOf(member)
    return `${template.replaceAll('advertised-address-placeholder', host)}\n\n${id >= 0 ? `node.id=${id}` : ''}`
  }
  return undefined
}
