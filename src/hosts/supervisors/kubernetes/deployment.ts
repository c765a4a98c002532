import { z } from 'zod'
import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { printable } from '../../../kafka/config/printable.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { nullIfUnreadable } from '../../files.js'
import { type ChooseCluster, chooseCluster, type Deployment, namingAdvice, refuseSharedIds } from '../deployment.js'
import { ClusterReader } from './cluster-reader.js'
import { clustersNamed, findClusters, nodesOfUnknownQuorum, sharesRelease } from './clusters.js'
import { KubectlError, kubectlJson, type Scope } from './kubectl.js'
import { kafkaContainerOf, membersIn } from './members.js'
import { readObjects } from './namespace.js'
import { type Described, noClaimText } from './node.js'
import type { Objects, Owner } from './objects.js'
import { checkPermissions } from './permissions.js'
import { routesTo } from './routes.js'
import { PodSettingsReader } from './settings-reader.js'
import { strimziClusterOf } from './strimzi-pause.js'
import { strimziRiskOf } from './strimzi-risk.js'
import { kubernetesSupervisor } from './supervisor.js'
import { unnamedNodeOf } from './unnamed-pods.js'

/**
 * Finds the cluster that --kubernetes means.
 * @param context the value of --kube-context. Null means kubectl's current one, which is then kept for the whole run.
 * @throws InputFileError in one line
 */
export async function findDeployment(
  place: string,
  context: string | null,
  given: Partial<HostSettings>,
  choose: ChooseCluster,
): Promise<Deployment> {
  const [, namespace, name = null] = /^([a-z\d][a-z\d-]*)(?:\/(\w[\w.-]*))?$/.exec(place) ?? []
  if (namespace === undefined)
    throw new InputFileError(`--kubernetes takes NAMESPACE or NAMESPACE/NAME, not "${printable(place)}".`)
  if (context === '') throw new InputFileError('--kube-context is empty: leave it out, or name a context.')
  const scope = { namespace, context: context ?? (await currentContext(namespace)) }
  return deploymentIn(scope, name, given, choose).catch(async (error: unknown) => {
    throw error instanceof KubectlError ? new InputFileError(await failureText(scope, error)) : error
  })
}

const configSchema = z.object({ 'current-context': z.string().optional() })

async function currentContext(namespace: string): Promise<string | null> {
  const config = await kubectlJson({ context: null, namespace }, ['config', 'view'], configSchema)
  // Outside a pod, kubectl would try localhost:8080 instead.
  if (!config['current-context'] && !process.env.KUBERNETES_SERVICE_HOST)
    throw new InputFileError('kubectl has no current context. Set KUBECONFIG, or give --kube-context.')
  return config['current-context'] || null
}

async function deploymentIn(
  scope: Scope,
  wanted: string | null,
  given: Partial<HostSettings>,
  choose: ChooseCluster,
): Promise<Deployment> {
  const { namespace, context } = scope
  const objects = await readObjects(scope)
  const settings = new PodSettingsReader(scope, given.hostPrefix === undefined ? given.serverProperties : undefined)
  const pods = await withQuorums(await settings.declared(membersIn(objects)), settings)
  const [place, option] = [placeText(scope), `--kubernetes ${namespace}/`]
  const [all, recognised] = [findClusters(pods, null), findClusters(pods, wanted)]
  const fitting = recognised.length > 0 || wanted === null ? recognised : clustersNamed(objects, wanted)
  if (all.length + fitting.length === 0) throw new InputFileError(noNodeText(scope, objects))
  if (fitting.length === 0)
    throw new InputFileError(`${place} has no Kafka cluster named ${wanted}: ${namingAdvice(option, all)}`)
  const { name, members } = await chooseCluster(fitting, { place, option }, choose)
  // A cluster without pods is not found, so the only one that is found need not be the only one of the namespace.
  const idle = idleSetsIn(objects).find(({ metadata }) => !sharesRelease(metadata.labels, members))
  const isGuess = idle !== undefined && wanted === null && fitting.length === 1
  const { nodes, unnamed } = await settings.read(members)
  refuseSharedIds(nodes, 'Pods', '--kubernetes')
  const cluster = new ClusterReader(scope, name, nodes, settings)
  const isStrimzi = members.some(strimziClusterOf)
  const kubernetes = `${namespace}/${name}`
  return {
    name: context === null ? kubernetes : `${kubernetes} in ${context}`,
    options: { kubernetes, ...(context !== null && { kubeContext: context }) },
    doubt: isGuess ? `the namespace also has StatefulSet ${idle.metadata.name}, which is scaled to 0` : null,
    containers: [...nodes, ...unnamed].map((node) => node.name),
    unnamed: unnamed.map((pod) => unnamedNodeOf(scope, pod, settings)),
    warnings: nodes.flatMap((node) => noClaimText(node) ?? []),
    network: `${context ?? ''}/${namespace}`,
    ...routesTo([...nodes, ...unnamed], scope, cluster.relays, (id) => cluster.last(id)),
    supervisor: kubernetesSupervisor(cluster, given, strimziRiskOf([...nodes, ...unnamed])),
    checkPermissions: () => checkPermissions(scope, isStrimzi),
  }
}

/** A Kubernetes operator may generate all settings. Then only running pods show which nodes form one cluster. */
async function withQuorums(declared: readonly Described[], settings: PodSettingsReader): Promise<Described[]> {
  const { nodes, unnamed } = await settings.read(nodesOfUnknownQuorum(declared))
  return declared.map((pod) => [...nodes, ...unnamed].find(({ name }) => name === pod.name) ?? pod)
}

function placeText({ namespace, context }: Scope): string {
  return `Namespace ${namespace}${context === null ? '' : ` of context ${printable(context)}`}`
}

function idleSetsIn({ owners }: Objects): Owner[] {
  return owners.filter(
    (owner) => owner.kind === 'StatefulSet' && owner.spec.replicas === 0 && kafkaContainerOf(owner.spec.template.spec),
  )
}

function noNodeText(scope: Scope, objects: Objects): string {
  const [idle] = idleSetsIn(objects)
  const advice = idle
    ? `StatefulSet ${idle.metadata.name} is scaled to 0. To read its claims before a start, see docs/kubernetes.md.`
    : `If its image is not recognised, give --kubernetes ${scope.namespace}/POD. Check the namespace, and "kubectl config get-contexts".`
  return `${placeText(scope)} has no pod of a Kafka node. ${advice}`
}

/** kubectl names only the first permission that is missing. */
async function failureText(scope: Scope, { reason, message }: KubectlError): Promise<string> {
  const checked =
    reason === 'Forbidden' ? await checkPermissions(scope, message.includes('strimzi')).catch(nullIfUnreadable) : null
  const missing = checked?.flatMap(({ name, granted }) => (granted ? [] : name)) ?? []
  const cause =
    missing.length === 0 ? message : `you lack the permissions ${missing.join(', ')}. docs/kubernetes.md has the Role.`
  return `${placeText(scope)} cannot be read: ${cause}`
}
