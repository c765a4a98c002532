import { properties, type Settings } from '../../real-brokers/harness/server-properties.js'
import { CLUSTER_ID } from '../nodes.js'
import {
  CLAIM_SPEC,
  type Container,
  configMap,
  fieldVariable,
  headlessService,
  type Manifest,
  type PodSpec,
  RESTRICTED,
} from './objects.js'

const ORDINALS = [0, 1, 2]
const LOG_DIR = '/var/lib/kafka/data'

/** Fields that replace those of a layout. `env`, `volumeMounts` and `volumes` are added to the layout's own. */
interface Variation {
  readonly name?: string
  readonly settings?: Settings
  readonly set?: object
  readonly pod?: Partial<PodSpec>
  readonly container?: Partial<Container>
}

/** The DNS name of a pod of the set. */
export const podHost = (namespace: string, set: string, pod: string): string =>
  `${pod}.${set}-headless.${namespace}.svc.cluster.local`

function statefulSet(
  name: string,
  labels: Record<string, string>,
  layout: PodSpec,
  { set, pod, container }: Variation,
): Manifest[] {
  const containers = layout.containers.map((own) => ({
    securityContext: RESTRICTED,
    ports: [{ name: 'client', containerPort: 9092 }],
    livenessProbe: { tcpSocket: { port: 'client' }, initialDelaySeconds: 30 },
    readinessProbe: { tcpSocket: { port: 'client' } },
    ...own,
    ...container,
    env: [...(own.env ?? []), ...(container?.env ?? [])],
    volumeMounts: [...(own.volumeMounts ?? []), ...(container?.volumeMounts ?? [])],
  }))
  const volumes = [...(layout.volumes ?? []), ...(pod?.volumes ?? [])]
  const spec = {
    replicas: ORDINALS.length,
    serviceName: `${name}-headless`,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { ...layout, containers, ...pod, volumes } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: CLAIM_SPEC }],
    ...set,
  }
  return [
    headlessService(spec.serviceName, labels),
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name, labels }, spec },
  ]
}

function votersOf(namespace: string, set: string, firstId: number): string {
  return ORDINALS.map((ordinal) => `${firstId + ordinal}@${podHost(namespace, set, `${set}-${ordinal}`)}:9093`).join()
}

/** The images of Apache and Confluent both take their settings from KAFKA_*. */
function fromVariables(namespace: string, firstId: number, container: Container, variation: Variation): Manifest[] {
  const { name = 'kafka' } = variation
  const settings = Object.entries({
    'process.roles': 'broker,controller',
    'log.dirs': LOG_DIR,
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'advertised.listeners': `PLAINTEXT://${podHost(namespace, name, '$(POD_NAME)')}:9092`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': votersOf(namespace, name, firstId),
    ...variation.settings,
  }).map(([key, value]) => ({ name: `KAFKA_${key.toUpperCase().replaceAll('.', '_')}`, value }))
  const env = [
    fieldVariable('POD_NAME', 'metadata.name'),
    { name: 'CLUSTER_ID', value: CLUSTER_ID },
    ...(container.env ?? []),
    ...settings,
  ]
  const containers = [{ ...container, env, volumeMounts: [{ name: 'data', mountPath: LOG_DIR }] }]
  return statefulSet(
    name,
    { app: name },
    { securityContext: { runAsUser: 1000, fsGroup: 1000 }, containers },
    variation,
  )
}

/** Three combined nodes that run the image's own command. A node's id is its ordinal, from the pod's label. */
export function apache(namespace: string, variation: Variation = {}): Manifest[] {
  const env = [fieldVariable('KAFKA_NODE_ID', "metadata.labels['apps.kubernetes.io/pod-index']")]
  return fromVariables(namespace, 0, { name: 'kafka', image: 'apache/kafka:4.1.0', env }, variation)
}

/** Three combined nodes. A shell computes the ids 1 to 3 from the ordinals 0 to 2. */
export function confluent(namespace: string, variation: Variation = {}): Manifest[] {
  const command = ['sh', '-c', `export KAFKA_NODE_ID=$((\${HOSTNAME##*-} + 1)); exec /etc/confluent/docker/run`]
  return fromVariables(namespace, 1, { name: 'kafka', image: 'confluentinc/cp-kafka:8.0.0', command }, variation)
}

/** One set of Bitnami's chart: the combined nodes 0 to 2, or the brokers 100 to 102. An init container writes the settings. */
export function bitnami(namespace: string, role: 'controller' | 'broker', variation: Variation = {}): Manifest[] {
  const { name: release = 'kafka' } = variation
  const name = `${release}-${role}`
  const isBroker = role === 'broker'
  const labels = {
    'app.kubernetes.io/name': 'kafka',
    'app.kubernetes.io/instance': release,
    'app.kubernetes.io/part-of': 'kafka',
    'app.kubernetes.io/component': isBroker ? 'broker' : 'controller-eligible',
  }
  const settings = properties({
    'process.roles': isBroker ? 'broker' : 'controller,broker',
    'log.dir': '/bitnami/kafka/data',
    listeners: `CLIENT://:9092,INTERNAL://:9094${isBroker ? '' : ',CONTROLLER://:9093'}`,
    'advertised.listeners':
      'CLIENT://advertised-address-placeholder:9092,INTERNAL://advertised-address-placeholder:9094',
    'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'INTERNAL',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': votersOf(namespace, `${release}-controller`, 0),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    ...variation.settings,
  })
  const common = {
    image: 'docker.io/bitnami/kafka:4.0.0',
    securityContext: { ...RESTRICTED, runAsUser: 1001, runAsGroup: 1001, readOnlyRootFilesystem: true },
  }
  const fromSecret = (secret: string, key: string) => ({ secretKeyRef: { name: `${release}-${secret}`, key } })
  const data = { name: 'data', mountPath: '/bitnami/kafka' }
  const subPath = 'server.properties'
  const prepare = {
    ...common,
    name: 'prepare-config',
    env: [
      fieldVariable('MY_POD_NAME', 'metadata.name'),
      { name: 'KAFKA_MIN_ID', value: isBroker ? '100' : '0' },
      { name: 'KAFKA_CLIENT_PASSWORDS', valueFrom: fromSecret('user-passwords', 'client-passwords') },
    ],
    volumeMounts: [
      data,
      { name: 'kafka-config', mountPath: '/config' },
      { name: 'kafka-configmaps', mountPath: '/configmaps' },
    ],
  }
  const kafka = {
    ...common,
    name: 'kafka',
    env: [{ name: 'KAFKA_KRAFT_CLUSTER_ID', valueFrom: fromSecret('kraft', 'cluster-id') }],
    livenessProbe: { exec: { command: ['pgrep', '-f', 'kafka'] } },
    volumeMounts: [
      data,
      { name: 'kafka-config', mountPath: `/opt/bitnami/kafka/config/${subPath}`, subPath },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  }
  const volumes = [
    { name: 'kafka-configmaps', configMap: { name: `${name}-configuration` } },
    { name: 'kafka-config', emptyDir: {} },
    { name: 'tmp', emptyDir: {} },
  ]
  const pod = { securityContext: { fsGroup: 1001 }, initContainers: [prepare], containers: [kafka], volumes }
  return [configMap(`${name}-configuration`, { [subPath]: settings }), ...statefulSet(name, labels, pod, variation)]
}
