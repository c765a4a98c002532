import { APACHE, BITNAMI, CONFLUENT, type ImageLayout, STRIMZI } from '../../image-layouts.js'
import { commandOf, type Member, setNameOf } from './node.js'
import type { Container, Objects, Owner, PodDefinition } from './objects.js'

/** The existing and the not yet created pods that may run a Kafka node. Only their settings can prove that they do. */
export function membersIn(objects: Objects): Member[] {
  return podSlotsIn(objects).flatMap((place) => {
    const kafka = kafkaContainerOf(place.definition.spec)
    return kafka === null ? [] : { ...place, ...kafka }
  })
}

/** The pods of the sets that are known to run nodes, whatever their image. A pod's name stands for its set. */
export function membersNamed(objects: Objects, names: readonly string[]): Member[] {
  const places = podSlotsIn(objects)
  const sets = [...names, ...places.filter(({ name }) => names.includes(name)).map(setNameOf)]
  return places
    .filter((place) => sets.includes(setNameOf(place)))
    .flatMap((place) => {
      const { spec } = place.definition
      const kafka =
        kafkaContainerOf(spec) ?? likeliestOf(spec.containers.map((container) => ({ container, layout: APACHE })))
      return kafka === null ? [] : { ...place, ...kafka }
    })
}

type KafkaContainer = Pick<Member, 'container' | 'layout'>

function podSlotsIn(objects: Objects): Omit<Member, keyof KafkaContainer>[] {
  const defined = objects.owners.flatMap((owner) => definitionsOf(owner).map((definition) => ({ owner, definition })))
  const pods = objects.pods.filter(({ metadata }) => !metadata.ownerReferences?.some(({ kind }) => kind === 'Job'))
  const names = new Set([...defined.map(({ definition }) => definition), ...pods].map(({ metadata }) => metadata.name))
  return [...names].flatMap((name) => {
    const pod = pods.find(({ metadata }) => metadata.name === name) ?? null
    const wanted = defined.find(({ definition }) => definition.metadata.name === name)
    const definition = pod ?? wanted?.definition
    return definition ? { name, pod, owner: wanted?.owner ?? null, definition, objects } : []
  })
}

/** The pods that an owner's controller creates. */
function definitionsOf(owner: Owner): PodDefinition[] {
  if (owner.kind === 'StrimziPodSet') return owner.spec.pods
  const { replicas, ordinals, template, serviceName, volumeClaimTemplates = [] } = owner.spec
  return Array.from({ length: replicas }, (_, index) => {
    const ordinal = String((ordinals?.start ?? 0) + index)
    const name = `${owner.metadata.name}-${ordinal}`
    const own = { 'apps.kubernetes.io/pod-index': ordinal, 'statefulset.kubernetes.io/pod-name': name }
    const claims = volumeClaimTemplates.map(({ metadata }) => ({
      name: metadata.name,
      persistentVolumeClaim: { claimName: `${metadata.name}-${name}` },
    }))
    const volumes = [...claims, ...(template.spec.volumes ?? [])]
    return {
      metadata: { ...template.metadata, name, labels: { ...template.metadata.labels, ...own } },
      spec: { ...template.spec, hostname: name, subdomain: serviceName, volumes },
    }
  })
}

export function kafkaContainerOf({ containers }: PodDefinition['spec']): KafkaContainer | null {
  const found = containers.flatMap((container) => {
    const layout = layoutOf(container)
    return layout === null ? [] : { container, layout }
  })
  return likeliestOf(found)
}

/** A sidecar may share the broker's variables or volumes, so a container with a broker's usual name comes first. */
function likeliestOf(found: readonly KafkaContainer[]): KafkaContainer | null {
  return found.find(({ container }) => /(kafka|broker)$/.test(container.name)) ?? found[0] ?? null
}

const NODE_VARIABLE = /\bKAFKA_(CFG_)?(NODE_ID|BROKER_ID|PROCESS_ROLES|ADVERTISED_LISTENERS)\b/

/**
 * Unlike Docker, Kubernetes shows neither the command nor the variables of an image, so its name is the last resort.
 */
function layoutOf(container: Container): ImageLayout | null {
  const { env = [], volumeMounts = [], image = '' } = container
  const command = commandOf(container).join(' ')
  const mounts = (path: string): boolean => volumeMounts.some(({ mountPath }) => mountPath.includes(path))
  const byCommand = [STRIMZI, APACHE, BITNAMI].find(({ runScript }) => command.includes(runScript))
  if (byCommand !== undefined) return byCommand
  const variable = NODE_VARIABLE.exec([command, ...env.map(({ name }) => name)].join(' '))
  if (variable?.[1] !== undefined || mounts('/bitnami/kafka')) return BITNAMI
  // Kafka's image also has ZooKeeper, whose pods have claims as well.
  const isBrokerImage =
    /(^|\/)(kafka|cp-kafka|cp-server)([:@][^/]*)?$/.test(image) && !/zookeeper[-_](server-start|run)/.test(command)
  const runsKafka = variable !== null || mounts('/mnt/shared/config') || command.includes('kafka-server-start')
  if (!runsKafka && !isBrokerImage) return null
  if (command.includes(CONFLUENT.runScript) || /\bcp-(kafka|server)\b/.test(image)) return CONFLUENT
  return image.includes('bitnami') ? BITNAMI : APACHE
}
