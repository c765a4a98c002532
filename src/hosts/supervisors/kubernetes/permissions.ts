import { HostError } from '../../files.js'
import type { SupervisorPermission } from '../deployment.js'
import { kubectl, type Scope } from './kubectl.js'

interface Permission extends Pick<SupervisorPermission, 'purpose' | 'access'> {
  /** The API group. Absent for the core group. */
  readonly group?: string
  readonly resource: string
  readonly verbs: readonly string[]
  readonly needsOnlyOne?: true
  /** A verb that is needed to use or undo a hold, but that the hold's dry run does not test. */
  readonly verbOfHold?: string
}

/**
 * Every permission that the program needs in a namespace.
 * @internal Exported for the test that compares the manual's Role with it.
 */
export const PERMISSIONS: readonly Permission[] = [
  { resource: 'pods', verbs: ['get', 'list'], purpose: 'to find the nodes', access: 'read' },
  { group: 'apps', resource: 'statefulsets', verbs: ['list'], purpose: 'to find the nodes', access: 'read' },
  {
    group: 'core.strimzi.io',
    resource: 'strimzipodsets',
    verbs: ['list'],
    purpose: 'to find the nodes',
    access: 'read',
  },
  { resource: 'persistentvolumeclaims', verbs: ['list'], purpose: 'to find the disks', access: 'read' },
  { resource: 'configmaps', verbs: ['get'], purpose: 'to read the settings', access: 'read' },
  { resource: 'events', verbs: ['list'], purpose: 'to see failed probes and mounts', access: 'read' },
  { resource: 'pods/log', verbs: ['get'], purpose: 'to see why a start failed', access: 'read' },
  {
    resource: 'pods/exec',
    verbs: ['get', 'create'],
    verbOfHold: 'create',
    purpose: 'to connect to Kafka and read the disks',
    access: 'read',
  },
  { resource: 'pods', verbs: ['patch'], purpose: 'to hold and start a node', access: 'write' },
  { resource: 'pods', verbs: ['delete'], purpose: 'to start a held node in a new pod', access: 'write' },
  {
    resource: 'pods/ephemeralcontainers',
    verbs: ['update', 'patch'],
    needsOnlyOne: true,
    purpose: "to reach a held node's disks",
    access: 'write',
  },
  { resource: 'services', verbs: ['get'], purpose: 'to start a node as a controller only', access: 'write' },
  {
    group: 'kafka.strimzi.io',
    resource: 'kafkas',
    verbs: ['get'],
    purpose: 'to see a pause of Strimzi',
    access: 'read',
  },
  {
    group: 'kafka.strimzi.io',
    resource: 'kafkas',
    verbs: ['patch'],
    verbOfHold: 'patch',
    purpose: 'to pause Strimzi',
    access: 'write',
  },
]

/**
 * The names of the permissions that a hold needs beyond its own writes, and that the operator lacks.
 * @throws HostError
 */
export async function missingForHold(scope: Scope, isStrimzi: boolean): Promise<string[]> {
  const needed = PERMISSIONS.flatMap((one) => (one.verbOfHold ? { ...one, verbs: [one.verbOfHold] } : []))
  return (await checkPermissions(scope, isStrimzi, needed)).flatMap(({ name, granted }) => (granted ? [] : name))
}

/**
 * Asks the API server what the operator may do, as `kubectl auth can-i` does. It stores no review.
 * @throws HostError
 */
export async function checkPermissions(
  scope: Scope,
  isStrimzi: boolean,
  permissions = PERMISSIONS,
): Promise<SupervisorPermission[]> {
  const wanted = permissions
    .filter(({ group }) => isStrimzi || !group?.endsWith('strimzi.io'))
    .flatMap((permission) => permission.verbs.map((verb) => ({ ...permission, verb })))
  const items = wanted.map(({ group, resource: path, verb }) => {
    const [resource, subresource] = path.split('/')
    const resourceAttributes = { namespace: scope.namespace, group, resource, subresource, verb }
    return { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } }
  })
  const args = ['create', '--validate=false', '-f', '-', '-o', 'jsonpath={.status.allowed} ']
  const output = await kubectl(scope, args, { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) })
  const answers = String(output).match(/true|false/g) ?? []
  if (answers.length !== wanted.length) throw new HostError("Kubernetes' answer about permissions is not understood.")
  return wanted.map(({ group, resource, verb, purpose, access, needsOnlyOne }, index) => ({
    name: `${verb} ${resource}${group ? `.${group}` : ''}`,
    purpose,
    access,
    granted: wanted.some(
      (other, at) => answers[at] === 'true' && (needsOnlyOne ? other.resource === resource : at === index),
    ),
  }))
}
