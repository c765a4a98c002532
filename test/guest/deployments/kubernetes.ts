import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { vi } from 'vitest'
import { inGuest, RUN_FOLDER } from '../guest.js'
import { GUEST_CONTROL_PLANE } from '../kubernetes/control-plane.js'
import { Namespace } from '../kubernetes/namespace.js'
import { CLAIM_SPEC, type Manifest } from '../kubernetes/objects.js'
import { apache, podHost } from '../kubernetes/stateful-sets.js'
import { clientPort, KAFKA_OPTS, NODE_SETTINGS, NODES } from '../nodes.js'
import type { Deployment } from './deployment.js'

const namespace = new Namespace('shop', GUEST_CONTROL_PLANE)
const CONTAINERS = '/run/containerd/io.containerd.runtime.v2.task/k8s.io'

const podOf = (node: number): string => `kafka-${node}`
const hostOf = (node: number): string => podHost(namespace.name, 'kafka', podOf(node))
const logDirOf = (node: number): string => `/srv/volumes/shop-${node}`
const LOG_DIRS = NODES.map(logDirOf).join(' ')

interface PodStatus {
  readonly podIP: string
  readonly containerStatuses: readonly [{ readonly containerID: string; readonly restartCount: number }]
}

async function statusOf(node: number): Promise<PodStatus> {
  return (await namespace.get<{ status: PodStatus }>(`pod/${podOf(node)}`)).status
}

function volumeOf(node: number): Manifest {
  const anyNode = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }
  const spec = {
    local: { path: logDirOf(node) },
    capacity: CLAIM_SPEC.resources.requests,
    accessModes: CLAIM_SPEC.accessModes,
    claimRef: { namespace: namespace.name, name: `data-${podOf(node)}` },
    nodeAffinity: { required: { nodeSelectorTerms: [anyNode] } },
  }
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `shop-${node}` }, spec }
}

const PROBE = { tcpSocket: { port: 'client' }, timeoutSeconds: 10 }

/** With this file on its disk, a broker's log recovery outlasts its startup probe, as that of gigabytes would. */
export const LONG_RECOVERY_FILE = 'long-recovery'
const STARTUP_PROBE = {
  exec: {
    command: ['sh', '-c', `cd $KAFKA_LOG_DIRS && [ ! -e ${LONG_RECOVERY_FILE} ] || [ -e .kafka_cleanshutdown ]`],
  },
  timeoutSeconds: 60,
  periodSeconds: 3,
  failureThreshold: 1,
  terminationGracePeriodSeconds: 1,
}

const WORKLOAD = apache(namespace.name, {
  settings: {
    ...NODE_SETTINGS,
    'controller.quorum.voters': NODES.map((voter) => `${voter}@${hostOf(voter)}:9093`).join(),
  },
  // With this policy, a recovery that scaled or deleted the set would lose the claims.
  set: {
    ordinals: { start: 1 },
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
  },
  pod: { terminationGracePeriodSeconds: 120 },
  container: {
    image: 'guest/kafka:1',
    env: [{ name: 'KAFKA_OPTS', value: KAFKA_OPTS }],
    startupProbe: STARTUP_PROBE,
    livenessProbe: { ...PROBE, initialDelaySeconds: 600 },
    readinessProbe: PROBE,
  },
})

/**
 * Lets the test's clients in, as if they ran in the cluster. QEMU forwards an address for each node to a proxy in the
 * guest, and only Java resolves the pods' names to those addresses. The program has to forward ports by itself.
 */
async function admitClients(): Promise<void> {
  const file = join(RUN_FOLDER, 'hosts')
  await writeFile(file, NODES.map((node) => `127.0.19.${node} ${hostOf(node)}\n`).join(''))
  vi.stubEnv('JDK_JAVA_OPTIONS', `-Djdk.net.hosts.file=${file}`)
  const proxyOf = (node: number) =>
    `systemd-run --unit clients-${node} --socket-property ListenStream=0.0.0.0:${clientPort(node)} /lib/systemd/systemd-socket-proxyd ${hostOf(node)}:9092`
  await inGuest('if systemctl is-active clients-1.socket; then exit; fi', ...NODES.map(proxyOf))
}

/** A StatefulSet on claims, with only internal listeners, in a namespace at the Pod Security level `restricted`. */
export const kubernetes: Deployment = {
  name: 'kubernetes',
  options: ['--kubernetes', namespace.name],
  folder: RUN_FOLDER,
  logDirOf,

  async create() {
    await inGuest(`mkdir -p ${LOG_DIRS}`)
    await namespace.open()
    await namespace.create(...NODES.map(volumeOf), ...WORKLOAD)
    await admitClients()
  },

  async remove() {
    await namespace.kubectl('delete', 'statefulsets,pods', '--all', '--now')
    await namespace.kubectl(
      'delete',
      '--ignore-not-found',
      `namespace/${namespace.name}`,
      ...NODES.map((node) => `pv/shop-${node}`),
    )
    await inGuest(`rm -rf ${LOG_DIRS}`)
  },

  async processOf(node) {
    const [{ containerID, restartCount }] = (await statusOf(node)).containerStatuses
    const pid = await inGuest(`cat ${CONTAINERS}/${containerID.replace('containerd://', '')}/init.pid || :`)
    return { pid: Number(pid), restarts: restartCount }
  },

  // The files also have the output of earlier starts, and of helpers.
  outputOf: (node) => inGuest(`tail -n 5000 /var/log/pods/${namespace.name}_${podOf(node)}_*/*/*.log || :`),

  describe: () => namespace.describe(),
}

/** Drops the leader's answers to a follower until the leader's pod is replaced. The quorum uses another port. */
export async function blockReplication(leader: number, follower: number): Promise<void> {
  const [{ pid }, { podIP }] = await Promise.all([kubernetes.processOf(leader), statusOf(follower)])
  await inGuest(
    `nsenter --net --target ${pid} iptables --append OUTPUT --destination ${podIP} --protocol tcp --sport 9092 --jump DROP`,
  )
}

export async function replacePod(node: number): Promise<void> {
  await namespace.kubectl('delete', 'pod', podOf(node), '--now')
}
