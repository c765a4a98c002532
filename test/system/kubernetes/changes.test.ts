import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ChangeKind } from '../../../src/hosts/supervisor.js'
import type { Pod } from '../../../src/hosts/supervisors/kubernetes/objects.js'
import { PERMISSIONS } from '../../../src/hosts/supervisors/kubernetes/permissions.js'
import { ownFolder, recovery } from '../../cli/harness.js'
import { newRun } from '../../guest/kubernetes/changes.js'
import { CONTROL_PLANE } from '../../guest/kubernetes/control-plane.js'
import { type Namespace, testNamespace } from '../../guest/kubernetes/namespace.js'
import { CLAIM_SPEC, configMap, ownedBy } from '../../guest/kubernetes/objects.js'
import { apache, bitnami } from '../../guest/kubernetes/stateful-sets.js'
import { reportPod } from '../../guest/kubernetes/statuses.js'
import { createStrimzi } from '../../guest/kubernetes/strimzi.js'
import { syncPod } from './stand-in-kubelet.js'

const ROLE = PERMISSIONS.map(({ group = '', resource, verbs }) => ({
  apiGroups: [group],
  resources: [resource],
  verbs,
}))
const PAUSE = 'strimzi.io/pause-reconciliation'

/** Sets the status as Strimzi's operator does, and returns whether it is paused. */
async function reconcile(ns: Awaited<ReturnType<typeof testNamespace>>): Promise<boolean> {
  const isPaused = (await ns.get('kafka/shop')).metadata.annotations?.[PAUSE] === 'true'
  await ns.setStatus('kafka/shop', { conditions: [{ type: isPaused ? 'ReconciliationPaused' : 'Ready' }] })
  return isPaused
}

ownFolder()

/** An operator with the manual's Role, or else the administrator, who may also read nodes. */
async function operatorOf(ns: Namespace, set: string, isAdmin = false) {
  await ns.untilPods(3)
  const folder = mkdtempSync(resolve('.cache/kubectl-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  copyFileSync(join(import.meta.dirname, 'mortal-kubectl.sh'), join(folder, 'kubectl'))
  const user = await ns.user(ROLE)
  const env = {
    ...user.env,
    PATH: `${folder}:${user.env.PATH}`,
    ...(isAdmin && { KUBECONFIG: join(CONTROL_PLANE, 'kubeconfig') }),
  }
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  const sync = (id = 1) => syncPod(ns, `${set}-${id}`, folder)
  const run = (id = 1) => newRun(ns.name, (text) => (text.includes('Strimzi') ? reconcile(ns) : sync(id)))
  const change = async (kind: ChangeKind, id = 1) => (await run(id)).change(kind, id)
  /** Returns the verb of the write after which the run was killed, or null if it has finished without one. */
  async function killAfterWrite(kind: ChangeKind): Promise<string | null> {
    const [mortal, killed] = [join(folder, 'mortal'), join(folder, 'killed')]
    writeFileSync(mortal, '')
    await change(kind).catch((error: unknown) => existsSync(killed) || Promise.reject(error))
    const verb = existsSync(killed) ? readFileSync(killed, 'utf8').trim() : null
    for (const file of [mortal, killed]) rmSync(file, { force: true })
    return verb
  }
  /** Reruns a change until it finishes. Returns each write, with the marks that another machine sees after it. */
  async function killAtEachWrite(kind: ChangeKind): Promise<string[]> {
    const [writes, observer] = [[] as string[], await run()]
    for (let verb = await killAfterWrite(kind); verb !== null; verb = await killAfterWrite(kind))
      writes.push(`${verb}: ${(await observer.stateOf(1)).kinds.join()}`)
    return writes
  }
  return { sync, run, change, killAfterWrite, killAtEachWrite }
}

/** A set whose pods are on a machine, and whose claims would go with it. */
async function scheduledSet({ set, pod, ...rest }: NonNullable<Parameters<typeof apache>[1]> = {}): Promise<Namespace> {
  const ns = await testNamespace()
  await ns.create(
    { apiVersion: 'v1', kind: 'Node', metadata: { name: ns.name } },
    ...apache(ns.name, {
      ...rest,
      pod: { nodeName: ns.name, terminationGracePeriodSeconds: 0, ...pod },
      set: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' }, ...set },
    }),
  )
  onTestFinished(async () => void (await ns.kubectl('delete', 'node', ns.name)))
  await ns.kubectl('patch', 'node', ns.name, '-p', '{"spec":{"taints":null}}')
  return ns
}

const uidsOf = async (ns: Namespace) => (await ns.list('pods')).map(({ metadata }) => metadata.uid)

/** Kubernetes keeps the entries of exited ephemeral containers for as long as their pod. */
async function describeKeptPods(ns: Namespace): Promise<unknown> {
  return JSON.parse(
    JSON.stringify(await ns.describe(), (key, value) => (key === 'ephemeralContainers' ? undefined : value)),
  )
}

describe('a kill after each write to Kubernetes', () => {
  it('is finished by another run, which leaves equal specs, claims and other pods', async () => {
    const ns = await scheduledSet()
    const { killAtEachWrite } = await operatorOf(ns, 'kafka', true)
    const lastState = { terminated: { exitCode: 137, reason: 'Error' } }
    const killedByProbe = { name: 'kafka', image: '', imageID: '', ready: false, restartCount: 3, lastState }
    await ns.setStatus('pod/kafka-1', { containerStatuses: [killedByProbe] })
    const [before, [first, , third]] = [await ns.describe(), await uidsOf(ns)]
    expect(await killAtEachWrite('hold')).toEqual(['patch: held', 'replace: held'])
    expect(await killAtEachWrite('startController')).toEqual([
      'replace: controllerOnly,held',
      'exec: controllerOnly,held',
    ])
    expect(await killAtEachWrite('start')).toEqual(['exec: held', 'replace: held', 'exec: held', 'delete: '])
    expect(await ns.describe()).toEqual(before)
    expect(await uidsOf(ns)).toEqual([first, expect.any(String), third])
  })

  it('is finished under Strimzi, whose pause does not outlast the hold', async () => {
    const ns = await testNamespace()
    await createStrimzi(ns)
    const { killAtEachWrite } = await operatorOf(ns, 'shop-nodes')
    const before = [await ns.describe(), await uidsOf(ns)]
    expect(await killAtEachWrite('hold')).toEqual(['annotate: ', 'patch: held', 'replace: held'])
    expect(await killAtEachWrite('start')).toEqual(['annotate: held', 'patch: leftover', 'exec: '])
    expect([await describeKeptPods(ns), await uidsOf(ns)]).toEqual(before)
  })

  it("is undone by a start, with Bitnami's mounts and the manual's Role", async () => {
    const ns = await testNamespace()
    await ns.create(...bitnami(ns.name, 'controller'))
    const { killAfterWrite, change, run, sync } = await operatorOf(ns, 'kafka-controller')
    const before = await ns.describe()
    for (let writes = 1; writes <= 4; writes += 1) {
      for (let done = 0; done < writes; done += 1) expect(await killAfterWrite('startController')).not.toBeNull()
      await sync()
      await change('start')
      expect(await describeKeptPods(ns)).toEqual(before)
    }
    expect(await (await run()).stateOf(1)).toMatchObject({ phase: 'running', kinds: [] })
  })
})

describe('the start of a held pod', () => {
  const rollout = {
    spec: {
      updateStrategy: { type: 'OnDelete', rollingUpdate: null },
      template: { metadata: { labels: { new: '' } } },
    },
  }
  const scratch = { volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] }
  const cases: Record<string, [Parameters<typeof scheduledSet>[0], ((ns: Namespace) => Promise<unknown>)?]> = {
    'a claim that only the pod protects': [{}, (ns) => ns.kubectl('delete', 'pvc/data-kafka-1', '--wait=false')],
    'a claim that the pod owns': [
      { pod: { volumes: [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: CLAIM_SPEC } } }] } },
    ],
    'logs on an emptyDir': [
      {
        settings: { 'log.dirs': '/scratch' },
        container: scratch,
        pod: { volumes: [{ name: 'scratch', emptyDir: {} }] },
      },
    ],
    'a pending rollout': [{}, (ns) => ns.kubectl('patch', 'statefulset/kafka', '-p', JSON.stringify(rollout))],
    'a cordoned machine': [{}, (ns) => ns.kubectl('cordon', ns.name)],
    'a lower ordinal that is not ready': [
      { set: { podManagementPolicy: 'OrderedReady' } },
      async (ns) => {
        for (const ordinal of [0, 1])
          await ns.untilPods(ordinal + 1).then(() => reportPod(ns, `kafka-${ordinal}`, 'ready'))
        await ns.untilPods(3).then(() => reportPod(ns, 'kafka-0', 'crashLoop'))
      },
    ],
  }

  it.each(Object.entries(cases))('keeps a pod with %s', async (_, [variation, prepare]) => {
    const ns = await scheduledSet(variation)
    if (variation?.set === undefined) await ns.untilPods(3)
    await prepare?.(ns)
    const { change } = await operatorOf(ns, 'kafka', true)
    const before = await uidsOf(ns)
    await change('restart')
    expect(await uidsOf(ns)).toEqual(before)
  })
})

describe('a hold in Kubernetes', () => {
  it('allows writes only while the kubelet has confirmed it and nothing has undone it', async () => {
    const ns = await scheduledSet()
    const { run, killAfterWrite, sync } = await operatorOf(ns, 'kafka')
    await reportPod(ns, 'kafka-1', 'crashLoop')
    const { hosts, stateOf } = await run()
    const verify = () => hosts.disks().verifyHold(1)
    await expect(verify()).rejects.toThrow('is not held')
    await killAfterWrite('hold')
    await killAfterWrite('hold')
    expect((await stateOf(1)).phase).toBe('stopping')
    await expect(verify()).rejects.toThrow('is not held')
    await sync()
    await verify()
    await ns.kubectl('set', 'image', 'pod/kafka-1', 'kafka=apache/kafka:4.1.0')
    await expect(verify()).rejects.toThrow('is not held')
    expect((await stateOf(1)).kinds).toEqual(['leftover'])
  })

  it('stops nothing if its helper is forbidden, or if the owner is not understood', async () => {
    const ns = await scheduledSet()
    const { change } = await operatorOf(ns, 'kafka')
    const { env } = await ns.user(ROLE.filter(({ resources }) => !resources.includes('pods/ephemeralcontainers')))
    vi.stubEnv('KUBECONFIG', env.KUBECONFIG)
    await expect(change('hold')).rejects.toThrow('ephemeralcontainers')
    const [owner] = await ns.create(configMap('other-operator', {}))
    await ns.kubectl(
      'patch',
      'statefulset/kafka',
      '-p',
      JSON.stringify({ metadata: { ownerReferences: ownedBy(owner!) } }),
    )
    await expect(change('hold')).rejects.toThrow(/belongs to ConfigMap other-operator.*by hand/)
    expect((await ns.get<Pod>('pod/kafka-1')).spec.containers[0]?.image).toBe('apache/kafka:4.1.0')
  })

  it('needs only the verb of kubectl debug, and keeps autoscalers away until the start', async () => {
    const ns = await scheduledSet()
    const { change } = await operatorOf(ns, 'kafka')
    const { env } = await ns.user(
      ROLE.map((rule) => ({ ...rule, verbs: rule.verbs.filter((verb) => verb !== 'update') })),
    )
    vi.stubEnv('KUBECONFIG', env.KUBECONFIG)
    const evictable = 'cluster-autoscaler.kubernetes.io/safe-to-evict'
    await ns.kubectl('annotate', 'pod/kafka-1', `${evictable}=true`)
    await change('hold')
    expect(await ns.get('pod/kafka-1')).toMatchObject({
      metadata: { annotations: { [evictable]: 'false', 'karpenter.sh/do-not-disrupt': 'true' } },
      spec: { ephemeralContainers: [{ name: 'recovery-helper-1' }] },
    })
    await change('start')
    expect((await ns.get('pod/kafka-1')).metadata.annotations).toEqual({ [evictable]: 'true' })
  })

  it("shares Strimzi's pause, reports one that is left, and keeps someone else's", async () => {
    const ns = await testNamespace()
    await createStrimzi(ns)
    const { change, run } = await operatorOf(ns, 'shop-nodes')
    const annotations = async () => (await ns.get('kafka/shop')).metadata.annotations
    await Promise.all([change('hold', 1), change('hold', 2)])
    await change('start', 1)
    expect(await annotations()).toMatchObject({ [PAUSE]: 'true' })
    await ns.kubectl('delete', 'pod/shop-nodes-2')
    expect((await (await run()).stateOf(0)).marks).toEqual([
      { kind: 'leftover', undo: expect.stringContaining(`${PAUSE}-`) },
    ])
    await ns.kubectl('annotate', 'kafka/shop', 'kafka-recovery/pause-before-')
    await change('restart', 1)
    expect(await annotations()).toEqual({ [PAUSE]: 'true' })
  })

  it('is offered if no pod can be read, and needs its own acceptance under Strimzi', async () => {
    const ns = await testNamespace()
    await createStrimzi(ns)
    await operatorOf(ns, 'shop-nodes')
    const before = await ns.describe()
    const recover = (...args: string[]) => recovery('recover', '--kubernetes', ns.name, ...args)
    expect((await recover('--dry-run')).stdout).toMatch(/Hold node 2.*not run against/s)
    expect((await recover('--yes')).stderr).toContain('need --accept untestedStrimzi')
    await recover('--yes', '--accept', 'untestedStrimzi', '--read-only')
    expect(await ns.describe()).toEqual(before)
    const held = recover('--yes', '--accept', 'untestedStrimzi')
    await expect.poll(() => reconcile(ns)).toBe(true)
    expect((await held).stdout).toContain('The holds are in effect')
  })
})
