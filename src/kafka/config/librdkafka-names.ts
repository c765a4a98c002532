/** A setting as librdkafka spells it, and where its meaning belongs in the Java properties that are read here. */
export interface LibrdkafkaName {
  /** Java settings that carry the meaning; where the file sets one of them, the other name has no effect. */
  readonly java: readonly string[]
  /** What to write instead. */
  readonly instead: string
}

const LOGIN: LibrdkafkaName = {
  java: ['sasl.jaas.config'],
  instead: 'Java clients use sasl.jaas.config (options username and password)',
}
const KEY_AND_CHAIN: LibrdkafkaName = {
  java: ['ssl.keystore.location'],
  instead:
    'Java clients use ssl.keystore.location, with ssl.keystore.type=PEM and both key and certificates in that file',
}

const renamed = (java: string, hint = ''): LibrdkafkaName => ({
  java: [java],
  instead: `Java clients use ${java}${hint}`,
})

/**
 * Settings of librdkafka (CONFIGURATION.md of 2.6) that say where to connect, who to trust or who we are, and that Java clients do not know. To Kafka's own tools
 * such a line means nothing, so a file with it would connect otherwise than its author meant.
 */
const NAMES: Readonly<Record<string, LibrdkafkaName>> = {
  'metadata.broker.list': renamed('bootstrap.servers'),
  'sasl.mechanisms': renamed('sasl.mechanism'),
  'sasl.username': LOGIN,
  'sasl.password': LOGIN,
  'sasl.kerberos.keytab': LOGIN,
  'sasl.kerberos.principal': LOGIN,
  'sasl.oauthbearer.client.id': renamed('sasl.oauthbearer.client.credentials.client.id'),
  'sasl.oauthbearer.client.secret': renamed('sasl.oauthbearer.client.credentials.client.secret'),
  'sasl.oauthbearer.config': LOGIN,
  'sasl.oauthbearer.extensions': {
    java: ['sasl.jaas.config'],
    instead: 'Java clients use sasl.jaas.config (options extension_NAME)',
  },
  'ssl.ca.location': renamed('ssl.truststore.location', ', with ssl.truststore.type=PEM'),
  'ssl.ca.pem': renamed('ssl.truststore.certificates', ', with ssl.truststore.type=PEM'),
  'ssl.certificate.location': KEY_AND_CHAIN,
  'ssl.key.location': KEY_AND_CHAIN,
  'ssl.certificate.pem': renamed('ssl.keystore.certificate.chain', ', with ssl.keystore.type=PEM'),
  'ssl.key.pem': renamed('ssl.keystore.key', ', with ssl.keystore.type=PEM'),
  'enable.ssl.certificate.verification': {
    java: [],
    instead: 'Java clients always verify: put the certificate authority into ssl.truststore.location',
  },
}

/** Null: not a name that librdkafka alone uses. */
export function librdkafkaName(key: string): LibrdkafkaName | null {
  return Object.hasOwn(NAMES, key) ? (NAMES[key] ?? null) : null
}
