import { UNCLEAN_SETTING } from '../../../kafka/cluster/override-requests.js'
import { nodeIdIn } from '../../find-node.js'
import { listOf } from '../../layout.js'
import {
  claimPathsOf,
  type Described,
  type KubernetesNode,
  logDirsOf,
  type Member,
  ordinalOf,
  type PodSettings,
  setNameOf,
} from './node.js'
import type { StoredNode } from './stored-node.js'
import { isKnown, unknown } from './variables.js'

const ID_KEYS = ['node.id', 'broker.id']

/**
 * Completes a pod's declared settings from its volumes, and from the running pods of its set. The result has an `id` if
 * anything shows that.
 * @param running pods with the settings that their Kafka was seen to run with. The pod's own earlier run may be one.
 */
export function inferNode(
  declared: Described,
  running: readonly Described[],
  stored?: StoredNode,
): Described & Partial<KubernetesNode> {
  // Kafka needs one of these keys, so settings without them are completed by something that the objects do not show.
  const hasMode = declared.values.has('process.roles') || declared.values.has('zookeeper.connect')
  const pod = { ...declared, isComplete: declared.isComplete && hasMode }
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
    // Kafka's defaults must not replace these unknown values. A disk would look empty, an unclean election would look
    // disabled, and the voters would look lost.
    const quorum = values.has('controller.quorum.bootstrap.servers') ? [] : ['controller.quorum.voters']
    for (const key of ['log.dir', UNCLEAN_SETTING, ...quorum]) values.set(key, values.get(key) ?? unknown(key))
  }
  const onlyDir = stored && onlyLogDirOf(pod, stored)
  if (onlyDir !== undefined && !isKnown(values.get('log.dirs') ?? values.get('log.dir') ?? ''))
    values.set('log.dirs', onlyDir)
  const given = nodeIdIn(new Map([...values].filter(([, value]) => isKnown(value))))
  // The disk may be that of another node, which is a fault to report, so it never overrules the settings.
  const onDisk = given === undefined ? storedIdOf({ ...pod, values }, stored) : undefined
  // If the declared settings are incomplete, a start script may replace the declared id, as Bitnami's chart does with
  // the id on the disk. The list of voters and the running pods of the set then count for more than the declared id.
  const id =
    (pod.isComplete ? given : undefined) ?? voterIdOf(pod, values) ?? onDisk ?? idByOrdinal(pod, models) ?? given
  if (id === undefined) return { ...pod, values }
  // With -1, a broker in ZooKeeper mode generates its id.
  const keys = ID_KEYS.filter((key) => values.has(key) && values.get(key) !== '-1')
  for (const key of keys.length === 0 && values.has('process.roles') ? ['node.id'] : keys) values.set(key, String(id))
  return { ...pod, id, values }
}

/**
 * The node id in the pod's log directories, or anywhere on its claims if those are unknown. Undefined if ids conflict.
 */
export function storedIdOf(pod: Described, stored: StoredNode | undefined): number | undefined {
  const dirs = logDirsOf(pod)
  const ids = [...(stored?.ids ?? [])].flatMap(([dir, id]) => (dirs.includes(dir) || !dirs.every(isKnown) ? id : []))
  return new Set(ids).size === 1 ? ids[0] : undefined
}

/** A second claim without meta.properties may be an emptied log directory, which must not be overlooked. */
function onlyLogDirOf(pod: Member, { ids }: StoredNode): string | undefined {
  return ids.size === 1 && claimPathsOf(pod).length === 1 ? [...ids.keys()][0] : undefined
}

/**
 * Adapts a setting of `model`, a running pod of the same set, to `pod`. A directory or an advertised address that may
 * be computed from the model's ordinal or node id becomes unknown.
 */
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
