/** A container's environment. It can hold passwords, so it is never stored or printed. */
export type Environment = ReadonlyMap<string, string>

/** Where a family of Kafka images keeps its files, and how it makes a node's settings. */
export interface ImageLayout {
  /** The image's default command, which generates the settings, formats the disk and starts Kafka. */
  readonly runScript: string
  /** Starts Kafka with a given settings file, and does nothing else. */
  readonly startScript: string
  /** The generated settings. They are in the container's own file system. */
  readonly settingsFile: string
  /** Where an operator may mount settings of their own. */
  readonly mountedFile: string
  /** The prefix of the environment variables that the image turns into settings, or null if it turns none. */
  readonly variablePrefix: string | null
  /** Whether those variables also override a mounted file. */
  readonly variablesWin: boolean
  /** The log directory that the image sets if the operator names none. */
  readonly logDir: string | null
  /** The script with which `runScript` makes key and trust stores, and their folder. Each run gives them a new password. */
  readonly stores?: readonly [script: string, folder: string]
  /** Set if the container has Kafka's files but may run something else, such as Kafka Connect. */
  readonly isUnproven?: true
}

export const APACHE: ImageLayout = {
  runScript: '/etc/kafka/docker/run',
  startScript: '/opt/kafka/bin/kafka-server-start.sh',
  settingsFile: '/opt/kafka/config/server.properties',
  mountedFile: '/mnt/shared/config/server.properties',
  variablePrefix: 'KAFKA_',
  variablesWin: true,
  logDir: null,
}

export const CONFLUENT: ImageLayout = {
  runScript: '/etc/confluent/docker/run',
  startScript: '/usr/bin/kafka-server-start',
  settingsFile: '/etc/kafka/kafka.properties',
  mountedFile: '/etc/kafka/kafka.properties',
  variablePrefix: 'KAFKA_',
  variablesWin: true,
  logDir: '/var/lib/kafka/data',
}

export const BITNAMI: ImageLayout = {
  runScript: '/opt/bitnami/scripts/kafka/run.sh',
  startScript: '/opt/bitnami/kafka/bin/kafka-server-start.sh',
  settingsFile: '/opt/bitnami/kafka/config/server.properties',
  mountedFile: '/bitnami/kafka/config/server.properties',
  variablePrefix: 'KAFKA_CFG_',
  variablesWin: false,
  logDir: '/bitnami/kafka/data',
}

/** Strimzi's operator writes each node's settings into a ConfigMap, and no variable becomes a setting. */
export const STRIMZI: ImageLayout = {
  runScript: '/opt/kafka/kafka_run.sh',
  startScript: '/opt/kafka/bin/kafka-server-start.sh',
  settingsFile: '/tmp/strimzi.properties',
  mountedFile: '/opt/kafka/custom-config/server.config',
  variablePrefix: null,
  variablesWin: false,
  logDir: null,
  stores: ['/opt/kafka/kafka_tls_prepare_certificates.sh', '/tmp/kafka'],
}

/**
 * The layout of a container that runs a Kafka node, or null for any other container. An image's name shows nothing:
 * images are mirrored and extended, and the broker's image also runs the job that creates topics.
 */
export function imageLayoutOf(command: readonly string[], environment: Environment): ImageLayout | null {
  const component = environment.get('COMPONENT')
  const byCommand = [APACHE, CONFLUENT, BITNAMI].find(({ runScript }) => command.join(' ').includes(runScript))
  // Confluent's images of ZooKeeper, Connect and the Schema Registry have the same command.
  if (byCommand === CONFLUENT && (component ?? 'kafka') !== 'kafka') return null
  if (byCommand !== undefined) return byCommand
  const hasId = ({ variablePrefix }: ImageLayout): boolean =>
    ['NODE_ID', 'BROKER_ID'].some((name) => /^\d+$/.test(environment.get(variablePrefix + name) ?? ''))
  return [BITNAMI, component === 'kafka' ? CONFLUENT : APACHE].find(hasId) ?? layoutOfDistribution(command, environment)
}

/** The layout of an unknown image, if its command or KAFKA_HOME shows where Kafka is unpacked. */
function layoutOfDistribution(command: readonly string[], environment: Environment): ImageLayout | null {
  const [, script, file] = /(\S*kafka-server-start(?:\.sh)?) +(\/[^\s;&]+)/.exec(command.join(' ')) ?? []
  const home = environment.get('KAFKA_HOME')
  const settingsFile = file ?? (home && `${home}/config/server.properties`)
  if (!settingsFile) return null
  const startScript = script ?? `${home}/bin/kafka-server-start.sh`
  const layout = {
    ...APACHE,
    runScript: startScript,
    startScript,
    settingsFile,
    mountedFile: settingsFile,
    variablesWin: false,
  }
  return script === undefined ? { ...layout, isUnproven: true } : layout
}

/** The variables that configure the JVM or its logging, and are no settings of Kafka. */
const NO_SETTING = /_OPTS$|^KAFKA_(LOG4J|TOOLS|JMX)_/

/** The lines of server.properties that the variables stand for. In a name, `_` is a dot, `__` is `_`, and `___` is `-`. */
export function settingsInVariables({ variablePrefix }: ImageLayout, environment: Environment): string {
  if (variablePrefix === null) return ''
  const lines = [...withDerivedListeners(variablePrefix, environment)].map(([name, value]) => {
    if (!name.startsWith(variablePrefix) || NO_SETTING.test(name) || value === '') return ''
    const key = name.slice(variablePrefix.length).replace(/_{1,3}/g, ({ length }) => '._-'.charAt(length - 1))
    return `${key.toLowerCase()}=${value}\n`
  })
  return lines.join('')
}

/** An image that is given only advertised listeners listens on their ports. Kafka alone would use its default. */
function withDerivedListeners(prefix: string, environment: Environment): Environment {
  const advertised = environment.get(`${prefix}ADVERTISED_LISTENERS`)
  if (!advertised || environment.get(`${prefix}LISTENERS`)) return environment
  return new Map(environment).set(`${prefix}LISTENERS`, advertised.replace(/:\/\/[^,]*:/g, '://0.0.0.0:'))
}

/** The cluster id with which the image formats an empty disk. */
export function clusterIdIn(environment: Environment): string | undefined {
  return ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'].map((name) => environment.get(name)).find(Boolean)
}
