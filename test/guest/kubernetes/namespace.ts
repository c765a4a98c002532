import { randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { onTestFinished } from 'vitest'
import { until } from '../../real-brokers/harness/until.js'
import { CONTROL_PLANE, PROGRAMS } from './control-plane.js'
import type { Manifest, PodSpec, Stored } from './objects.js'

const RBAC = 'rbac.authorization.k8s.io'
const KINDS = 'statefulsets,pods,persistentvolumeclaims,services,configmaps,kafkas,kafkanodepools,strimzipodsets'
const EVERYTHING = [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }]

const uniqueName = (prefix: string): string => `${prefix}-${randomBytes(4).toString('hex')}`

interface AuditEvent {
  readonly verb: string
  readonly user: { readonly username: string }
  readonly objectRef?: { readonly resource: string; readonly subresource?: string }
}

/** A namespace at the Pod Security level `restricted`, as its administrator sees it. */
export class Namespace {
  constructor(
    readonly name: string,
    private readonly controlPlane = CONTROL_PLANE,
  ) {}

  async #run(args: readonly string[], input = ''): Promise<string> {
    return (await execa(join(this.controlPlane, 'bin/kubectl'), ['--namespace', this.name, ...args], { input })).stdout
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.#run(args)
  }

  async open(): Promise<void> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    await this.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.name, labels } })
    await until('the default service account', async () => ({ done: await this.get('serviceaccount/default') }))
  }

  async create(...items: readonly Manifest[]): Promise<Stored[]> {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
    const created = await this.#run(
      ['create', '--validate=false', '--filename=-', '--output=jsonpath={@}{"\\n"}'],
      list,
    )
    return created.split('\n').map((line) => JSON.parse(line))
  }

  /** @param object such as `pod/kafka-0` */
  async get<T = Stored>(object: string): Promise<T> {
    return JSON.parse(await this.kubectl('get', object, '--output=json'))
  }

  async list<T = Stored>(kinds: string): Promise<T[]> {
    return (await this.get<{ items: T[] }>(kinds)).items
  }

  untilPods(count: number): Promise<Stored<PodSpec>[]> {
    return until(`${count} pods`, async () => {
      const pods = await this.list<Stored<PodSpec>>('pods')
      return pods.length === count ? { done: pods } : { seen: pods.map(({ metadata }) => metadata.name) }
    })
  }

  async setStatus(object: string, status: object): Promise<void> {
    await this.kubectl('patch', object, '--subresource=status', '--type=merge', '--patch', JSON.stringify({ status }))
  }

  /** Makes a user who has only this Role. With the returned environment, `kubectl` logs in as that user. */
  async user(rules: readonly object[] = EVERYTHING) {
    const name = uniqueName('operator')
    const metadata = { name }
    const subjects = [{ kind: 'ServiceAccount', name, namespace: this.name }]
    await this.create(
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
      { apiVersion: `${RBAC}/v1`, kind: 'Role', metadata, rules },
      { apiVersion: `${RBAC}/v1`, kind: 'RoleBinding', metadata, subjects, roleRef: { kind: 'Role', name } },
    )
    const token = await this.kubectl('create', 'token', name, '--duration=24h')
    const KUBECONFIG = join(this.controlPlane, `${name}.kubeconfig`)
    const ofAdmin = await readFile(join(this.controlPlane, 'kubeconfig'), 'utf8')
    await writeFile(KUBECONFIG, ofAdmin.replace(/token: "\w+"/, `token: "${token}"`))
    const PATH = `${join(PROGRAMS, 'bin')}:${process.env.PATH}`
    return {
      env: { KUBECONFIG, PATH, KUBECACHEDIR: join(this.controlPlane, 'cache') },
      /** The user's requests in the API server's audit log, such as `delete pods` and `get pods/log`. */
      requests: () => this.#requestsOf(name),
    }
  }

  async #requestsOf(name: string): Promise<string[]> {
    const lines = (await readFile(join(this.controlPlane, 'audit.log'), 'utf8')).split('\n').slice(0, -1)
    return lines.flatMap((line) => {
      const { verb, user, objectRef }: AuditEvent = JSON.parse(line)
      if (objectRef === undefined || !user.username.endsWith(name)) return []
      return `${verb} ${[objectRef.resource, objectRef.subresource].filter(Boolean).join('/')}`
    })
  }

  /** What a recovery must leave as it was, by `Kind/name`. Only a claim has to keep its uid. */
  async describe(): Promise<Record<string, unknown>> {
    const described = (await this.list(KINDS)).map(({ kind, metadata, spec, data }) => {
      const { name, labels, annotations, deletionTimestamp } = metadata
      const owners = metadata.ownerReferences?.map((owner) => `${owner.kind}/${owner.name}`)
      const uid = kind === 'PersistentVolumeClaim' ? metadata.uid : undefined
      return [`${kind}/${name}`, { uid, labels, annotations, owners, deletionTimestamp, spec, data }]
    })
    // The volume of a pod's token has a random name.
    return JSON.parse(JSON.stringify(Object.fromEntries(described)).replaceAll(/kube-api-access-\w+/g, 'token'))
  }
}

/** Opens a new namespace, which is deleted when the test finishes. */
export async function testNamespace(controlPlane = CONTROL_PLANE): Promise<Namespace> {
  const namespace = new Namespace(uniqueName('test'), controlPlane)
  await namespace.open()
  onTestFinished(async () => void (await namespace.kubectl('delete', 'namespace', namespace.name, '--wait=false')))
  return namespace
}
