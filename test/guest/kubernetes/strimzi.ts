import { properties } from '../../real-brokers/harness/server-properties.js'
import { CLUSTER_ID } from '../nodes.js'
import type { Namespace } from './namespace.js'
import { CLAIM_SPEC, configMap, headlessService, type Manifest, ownedBy, RESTRICTED } from './objects.js'

const CLUSTER = 'shop'
const POOL = 'nodes'
const POD_SET = `${CLUSTER}-${POOL}`
const SERVICE = `${CLUSTER}-kafka-brokers`
const LABELS = {
  'strimzi.io/cluster': CLUSTER,
  'strimzi.io/kind': 'Kafka',
  'strimzi.io/name': `${CLUSTER}-kafka`,
  'strimzi.io/pool-name': POOL,
}

const podName = (id: number): string => `${POD_SET}-${id}`
const claimName = (id: number): string => `data-0-${podName(id)}`

function settingsOf(namespace: string, id: number, ids: readonly number[]): string {
  const hostOf = (node: number) => `${podName(node)}.${SERVICE}.${namespace}.svc`
  const listeners = ['CONTROLPLANE-9090', 'REPLICATION-9091', 'PLAIN-9092', 'TLS-9093']
  const at = (host: string) => listeners.map((name) => `${name}://${host}:${name.slice(-4)}`).join()
  return properties({
    'node.id': String(id),
    'process.roles': 'broker,controller',
    'log.dirs': `/var/lib/kafka/data-0/kafka-log${id}`,
    'metadata.log.dir': `/var/lib/kafka/data-0/kafka-log${id}`,
    listeners: at('0.0.0.0'),
    'advertised.listeners': at(hostOf(id)),
    'listener.security.protocol.map': 'CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,PLAIN-9092:PLAINTEXT,TLS-9093:SSL',
    'listener.name.controlplane-9090.ssl.client.auth': 'required',
    'listener.name.replication-9091.ssl.client.auth': 'required',
    'inter.broker.listener.name': 'REPLICATION-9091',
    'controller.listener.names': 'CONTROLPLANE-9090',
    'controller.quorum.voters': ids.map((voter) => `${voter}@${hostOf(voter)}:9090`).join(),
  })
}

function podOf(id: number): Manifest {
  const name = podName(id)
  const labels = {
    ...LABELS,
    'strimzi.io/component-type': 'kafka',
    'strimzi.io/controller': 'strimzipodset',
    'strimzi.io/controller-name': POD_SET,
    'strimzi.io/pod-name': name,
    'strimzi.io/broker-role': 'true',
    'strimzi.io/controller-role': 'true',
  }
  const kafka = {
    name: 'kafka',
    image: 'quay.io/strimzi/kafka:latest-kafka-4.1.0',
    args: ['/opt/kafka/kafka_run.sh'],
    securityContext: RESTRICTED,
    livenessProbe: { exec: { command: ['/opt/kafka/kafka_liveness.sh'] }, initialDelaySeconds: 15 },
    readinessProbe: { exec: { command: ['/opt/kafka/kafka_readiness.sh'] }, initialDelaySeconds: 15 },
    volumeMounts: [
      { name: 'data-0', mountPath: '/var/lib/kafka/data-0' },
      { name: 'strimzi-tmp', mountPath: '/tmp' },
      { name: 'kafka-metrics-and-logging', mountPath: '/opt/kafka/custom-config/' },
    ],
  }
  const volumes = [
    { name: 'data-0', persistentVolumeClaim: { claimName: claimName(id) } },
    { name: 'strimzi-tmp', emptyDir: { medium: 'Memory', sizeLimit: '5Mi' } },
    { name: 'kafka-metrics-and-logging', configMap: { name } },
  ]
  const spec = { hostname: name, subdomain: SERVICE, securityContext: { fsGroup: 0 }, containers: [kafka], volumes }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels, annotations: { 'strimzi.io/revision': '1' } },
    spec,
  }
}

/**
 * Creates the objects that Strimzi's operator makes for the cluster `shop`, with the combined nodes `shop-nodes-ID`.
 * No operator runs, so nothing recreates a pod or confirms a pause. The pool owns the claims, as `deleteClaim` asks.
 */
export async function createStrimzi(namespace: Namespace, ids: readonly number[] = [0, 1, 2]): Promise<void> {
  const apiVersion = 'kafka.strimzi.io/v1'
  const listeners = [
    { name: 'plain', port: 9092, type: 'internal', tls: false },
    { name: 'tls', port: 9093, type: 'internal', tls: true },
  ]
  const storage = { type: 'jbod', volumes: [{ id: 0, type: 'persistent-claim', size: '1Gi', deleteClaim: true }] }
  const [, pool] = await namespace.create(
    { apiVersion, kind: 'Kafka', metadata: { name: CLUSTER }, spec: { kafka: { listeners } } },
    {
      apiVersion,
      kind: 'KafkaNodePool',
      metadata: { name: POOL, labels: { 'strimzi.io/cluster': CLUSTER } },
      spec: { replicas: ids.length, roles: ['controller', 'broker'], storage },
    },
  )
  const ofPool = (name: string) => ({ name, labels: LABELS, ownerReferences: ownedBy(pool!, false) })
  const pods = ids.map(podOf)
  const [podSet] = await namespace.create(
    {
      apiVersion: 'core.strimzi.io/v1',
      kind: 'StrimziPodSet',
      metadata: ofPool(POD_SET),
      spec: { selector: { matchLabels: LABELS }, pods },
    },
    headlessService(SERVICE, LABELS),
    ...ids.flatMap((id) => [
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: ofPool(claimName(id)), spec: CLAIM_SPEC },
      {
        ...configMap(podName(id), { 'server.config': settingsOf(namespace.name, id, ids), 'cluster.id': CLUSTER_ID }),
        metadata: ofPool(podName(id)),
      },
    ]),
  )
  await namespace.create(
    ...pods.map((pod) => ({ ...pod, metadata: { ...pod.metadata, ownerReferences: ownedBy(podSet!) } })),
  )
}
