import { UNCLEAN_SETTING } from '../../../kafka/cluster/override-requests.js'
import { nodeIdIn } from '../../find-node.js'
import { listOf } from '../../layout.js'
import { type KubernetesNode, type Member, ordinalOf, type PodSettings, setNameOf } from './node.js'
import { isKnown, unknown } from './variables.js'

type Described = Member & PodSettings

const ID_KEYS = ['node.id', 'broker.id']

/**
 * Completes a pod's declared settings from the running pods of its set. Returns null if nothing shows its node id.
 * @param running pods with the settings that their Kafka was seen to run with. The pod's own earlier run may be one.
 */
export function inferNode(pod: Described, running: readonly Described[]): KubernetesNode | null {
  const own = running.filter(({ name }) => name === pod.name)
  const models = own.length > 0 ? own : running.filter((other) => setNameOf(other) === setNameOf(pod))
  const values = new Map(pod.values)
  for (const model of models.slice(0, 1)) {
    for (const key of model.values.keys()) {
      const isMissing = values.has(key) ? !isKnown(values.get(key)) : !pod.isComplete
      if (isMissing && !ID_KEYS.includes(key)) values.set(key, valueFrom(model, key, pod))
    }
  }
  if (!pod.isComplete && models.length === 0) {
    // Kafka's defaults must not stand in for these, or a disk would look empty, an election clean, and the voters lost.
    const quorum = values.has('controller.quorum.bootstrap.servers') ? [] : ['controller.quorum.voters']
    for (const key of ['log.dir', UNCLEAN_SETTING, ...quorum]) values.set(key, values.get(key) ?? unknown(key))
  }
  const declared = nodeIdIn(new Map([...values].filter(([, value]) => isKnown(value))))
  // Bitnami's chart prefers the id on the disk to the one that it declares, which only the running pods show.
  const id = (pod.isComplete ? declared : undefined) ?? voterIdOf(pod, values) ?? idByOrdinal(pod, models) ?? declared
  if (id === undefined) return null
  const keys = ID_KEYS.filter((key) => values.has(key))
  for (const key of keys.length === 0 && values.has('process.roles') ? ['node.id'] : keys) values.set(key, String(id))
  return { ...pod, id, values }
}

/** A directory or an advertised address may be computed from the model's number, in a way that is not known. */
function valueFrom(model: Described, key: string, pod: Described): string {
  const value = model.values.get(key) ?? ''
  if (model.name === pod.name || !/listeners$|log\.dirs?$/.test(key)) return value
  const parts = value.split(model.name)
  const numbers = parts.join(' ').match(/\d+/g)?.map(Number) ?? []
  const isOwn = key.endsWith('listeners')
    ? key !== 'listeners' && parts.length === 1
    : numbers.some((number) => number === ordinalOf(model) || number === nodeIdIn(model.values))
  return isOwn ? unknown(key) : parts.join(pod.name)
}

function voterIdOf({ name }: Member, values: PodSettings['values']): number | undefined {
  const voters = listOf(values.get('controller.quorum.voters')).filter((voter) => voter.split(/[@.:]/)[1] === name)
  return voters.length === 1 && isKnown(voters[0]) ? Number.parseInt(voters[0], 10) : undefined
}

/** Example: kafka-0 and kafka-2 run the nodes 100 and 102, so kafka-1 has node 101. */
function idByOrdinal(pod: Member, models: readonly Described[]): number | undefined {
  const ids = models.map((model) => Number(nodeIdIn(model.values)) - ordinalOf(model) + ordinalOf(pod))
  return new Set(ids).size === 1 ? ids.find((id) => id >= 0) : undefined
}
