import { resolve } from 'node:path'
import type { ProviderEnvironment } from './config-providers.js'

/**
 * The file that KAFKA_OPTS names in a Java system property, as an absolute path. Kafka's scripts split that variable at
 * blanks, and Java takes the last of two definitions. Null: it names none.
 */
export function kafkaOptsFile(
  property: 'java.security.auth.login.config' | 'java.security.krb5.conf',
  { env, workingDirectory }: ProviderEnvironment,
): string | null {
  const start = `-D${property}=`
  const word = (env.KAFKA_OPTS ?? '').split(/\s+/).findLast((option) => option.startsWith(start))
  // A second "=" tells Java to read this file alone.
  const path = word?.slice(start.length).replace(/^=/, '') ?? ''
  return path === '' ? null : javaPath(path, workingDirectory)
}

/** A path as Java's security classes take it, with or without `file:` in front, made absolute. */
export function javaPath(path: string, workingDirectory: string): string {
  return resolve(workingDirectory, path.replace(/^file:/i, ''))
}
