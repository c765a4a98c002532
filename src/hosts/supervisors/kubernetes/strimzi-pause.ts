import { z } from 'zod'
import type { NodeMark } from '../../../kafka/cluster/supervision.js'
import { nodeIdIn } from '../../find-node.js'
import { isHeld, shellContainerOf } from './held-pod.js'
import { kubectl, kubectlArgv, kubectlJson, type Scope } from './kubectl.js'
import { STRIMZI_CLUSTER_LABEL } from './namespace.js'
import type { Described, Member } from './node.js'
import type { PodEditor } from './pod-editor.js'
import { containerStatusOf } from './state.js'

const KAFKAS = 'kafkas.kafka.strimzi.io'
const PAUSE = 'strimzi.io/pause-reconciliation'
/** Marks a pause as this program's. Its value is the one that `PAUSE` had, or empty if there was none. */
const OWN_PAUSE = 'kafka-recovery/pause-before'

/** Flux removes what kubectl's own field managers have added to its objects, and leaves the fields of others alone. */
const FIELD_MANAGER = '--field-manager=kafka-recovery'

/** Strimzi's operator confirms a pause within this many checks if it is idle. Otherwise the wait may be long. */
const CHECKS_OF_IDLE_OPERATOR = 3

const kafkaSchema = z.object({
  metadata: z.object({ annotations: z.record(z.string(), z.string()).default({}) }),
  status: z.object({ conditions: z.array(z.object({ type: z.string().optional() })).optional() }).optional(),
})
type Kafka = z.output<typeof kafkaSchema>

/** The name of the node's Kafka resource, if Strimzi runs it. */
export function strimziClusterOf({ owner, definition }: Member): string | undefined {
  return owner?.kind === 'StrimziPodSet' ? definition.metadata.labels?.[STRIMZI_CLUSTER_LABEL] : undefined
}

function readKafka(scope: Scope, name: string) {
  return kubectlJson(scope, ['get', KAFKAS, name], kafkaSchema)
}

function asksForPause({ metadata }: Kafka): boolean {
  return metadata.annotations[PAUSE]?.toLowerCase() === 'true'
}

function showsPause({ status }: Kafka): boolean {
  return status?.conditions?.some(({ type }) => type === 'ReconciliationPaused') === true
}

/**
 * Whether the status still shows a pause that has been lifted. It does so until the next reconciliation ends, and would
 * falsely confirm a new pause. Both facts must come from one reading, since the hold of another pod can set a pause and
 * have it confirmed at any time.
 */
function showsEndedPause(kafka: Kafka): boolean {
  return showsPause(kafka) && !asksForPause(kafka)
}

/**
 * Pauses Strimzi, whose roller deletes a pod that does not answer. A pause that someone else has set stays theirs.
 * During a long wait, a pod in a crash loop gets a helper, so that its disks can be read. That does not disturb the
 * roller.
 */
export async function pauseStrimzi(editor: PodEditor<Described>): Promise<void> {
  const [{ scope }, name] = [editor, strimziClusterOf(editor.node)]
  if (name === undefined) return
  const isPaused = async () => showsPause(await readKafka(scope, name))
  const text = `Waiting for Strimzi's operator to finish its reconciliation of ${name}, and to pause. That can take 10 minutes. Restarting the operator's pod ends it at once, and an operator that is down has to be started.`
  let kafka = await readKafka(scope, name)
  if (showsEndedPause(kafka)) {
    await editor.waitFor(async () => {
      kafka = await readKafka(scope, name)
      return showsEndedPause(kafka) ? { text, isActive: true } : null
    })
  }
  if (!asksForPause(kafka)) {
    const pause = [`${PAUSE}=true`, `${OWN_PAUSE}=${kafka.metadata.annotations[PAUSE] ?? ''}`]
    await kubectl(scope, ['annotate', '--overwrite', KAFKAS, name, ...pause, FIELD_MANAGER])
  }
  let checks = 0
  let needsHelper = false
  await editor.waitFor(async (node) => {
    if (await isPaused()) return null
    checks += 1
    needsHelper =
      checks > CHECKS_OF_IDLE_OPERATOR && containerStatusOf(node)?.state?.waiting?.reason === 'CrashLoopBackOff'
    return needsHelper ? null : { text, isActive: true }
  })
  if (!needsHelper) return
  await editor.awaitRunning(await editor.ensure('helper'))
  await editor.waitFor(async (node) => {
    const readableNode = shellContainerOf(node) === undefined ? undefined : nodeIdIn(node.values)
    return (await isPaused()) ? null : { text, isActive: true, ...(readableNode !== undefined && { readableNode }) }
  })
}

/** The arguments of kubectl that end this program's pause. Null if there is none. */
async function resumeArgs(scope: Scope, member: Member): Promise<string[] | null> {
  const name = strimziClusterOf(member)
  if (name === undefined) return null
  const before = (await readKafka(scope, name)).metadata.annotations[OWN_PAUSE]
  if (before === undefined) return null
  return ['annotate', '--overwrite', KAFKAS, name, before === '' ? `${PAUSE}-` : `${PAUSE}=${before}`, `${OWN_PAUSE}-`]
}

function isOtherPodHeld(member: Member): boolean {
  const name = strimziClusterOf(member)
  return member.objects.pods.some(
    (pod) => pod.metadata.name !== member.name && pod.metadata.labels?.[STRIMZI_CLUSTER_LABEL] === name && isHeld(pod),
  )
}

/** Ends this program's pause, unless the hold of another node needs it. */
export async function resumeStrimzi(scope: Scope, member: Member): Promise<void> {
  const args = isOtherPodHeld(member) ? null : await resumeArgs(scope, member)
  if (args !== null) await kubectl(scope, args)
}

/**
 * Adds the command that resumes Strimzi to a node's undo instructions. Each hold includes the pause. A pause that has
 * outlasted all holds, as when someone has deleted the held pod, concerns the whole cluster, so only the first node
 * reports it.
 */
export async function withPauseUndone(
  marks: readonly NodeMark[],
  scope: Scope,
  member: Member,
  isFirstNode: boolean,
): Promise<readonly NodeMark[]> {
  const isReported = isHeld(member.pod) || (isFirstNode && !isOtherPodHeld(member))
  const args = isReported ? await resumeArgs(scope, member) : null
  if (args === null) return marks
  const command = `"${kubectlArgv(scope, ...args).join(' ')}"`
  if (!isHeld(member.pod)) return [...marks, { kind: 'leftover', undo: `Resume Strimzi with ${command}.` }]
  const resume = `Once no pod is held, resume Strimzi with ${command}.`
  return marks.map((mark) => (mark.kind === 'held' ? { ...mark, undo: `${mark.undo} ${resume}` } : mark))
}
