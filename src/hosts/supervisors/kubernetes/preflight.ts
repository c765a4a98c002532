import { z } from 'zod'
import { HostError, nullIfUnreadable } from '../../files.js'
import { heldImagesOf, isHeld, liveContainersOf } from './held-pod.js'
import { annotationsOfHold } from './hold-annotations.js'
import { kubectl, kubectlJson } from './kubectl.js'
import { missingForHold } from './permissions.js'
import { addContainer, imageChange, type PodTarget } from './pod-editor.js'
import { strimziClusterOf } from './strimzi-pause.js'

// Checks that run before a change, and change nothing. Each throws a HostError that says why the change would fail.

const serviceSchema = z.object({ spec: z.object({ publishNotReadyAddresses: z.boolean().optional() }) }).nullable()

/**
 * Checks that the pod can be held, with server-side dry runs of both writes: the image and the helper container.
 * Otherwise a broker could be stopped for disk work that a policy then prevents, or Strimzi paused for a refused hold.
 * @returns the image name that the API server admits for the hold
 */
export async function verifyHoldable(target: PodTarget): Promise<string> {
  const { scope, node, pod } = target
  if (isHeld(pod)) return node.container.image ?? ''
  const [missing, image] = await Promise.all([
    // An API server that reviews no permissions must not prevent a recovery.
    missingForHold(scope, strimziClusterOf(node) !== undefined).catch(nullIfUnreadable),
    admittedImage(target),
    addContainer(target, 'helper', true),
  ]).catch((error: unknown) => {
    throw error instanceof HostError ? new HostError(`Pod ${node.name} cannot be held: ${error.message}`) : error
  })
  if (missing?.length)
    throw new HostError(
      `Pod ${node.name} cannot be held without the permission ${missing.join(' and ')}. docs/kubernetes.md has the Role.`,
    )
  return image
}

/** If no name is admitted, this reports the refusal of the one that the preview has shown. */
async function admittedImage(target: PodTarget): Promise<string> {
  const refusals: unknown[] = []
  for (const image of heldImagesOf(target.node)) {
    const holding = imageChange(target, image, annotationsOfHold(target.pod, false))
    try {
      await kubectl(target.scope, [...holding, '--dry-run=server'])
      return image
    } catch (refusal) {
      refusals.push(refusal)
    }
  }
  throw refusals[0]
}

/**
 * Checks that a controller container can be added. Unlike the helper it has Kafka's variables, which a policy may
 * forbid.
 */
export async function verifyController(target: PodTarget): Promise<void> {
  await requirePublishedName(target)
  if (liveContainersOf(target.node, ['controller']).length === 0) await addContainer(target, 'controller', true)
}

/** A held pod is never ready, and by default only ready pods have a name in DNS. */
export async function requirePublishedName({ scope, pod, node }: PodTarget): Promise<void> {
  const { subdomain } = pod.spec
  const voters = node.values.get('controller.quorum.voters') ?? node.values.get('controller.quorum.bootstrap.servers')
  if (subdomain === undefined || voters?.includes(`.${subdomain}`) === false) return
  const args = ['get', 'service', subdomain, '--ignore-not-found']
  const service = await kubectlJson(scope, args, serviceSchema)
  if (service === null || service.spec.publishNotReadyAddresses === true) return
  throw new HostError(
    `The other voters cannot find pod ${node.name} while it is held. Set publishNotReadyAddresses to true in service ${subdomain}, which restarts nothing, and run this again.`,
  )
}
