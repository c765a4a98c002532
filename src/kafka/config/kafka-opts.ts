import { resolve } from 'node:path'
import type { ProviderEnvironment } from './config-providers.js'

/**
 * Returns the absolute path that KAFKA_OPTS gives a Java system property, or null. Kafka's scripts split the variable
 * at whitespace, and Java uses the last definition of a property.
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

/** Resolves a path that may begin with `file:`, as Java's security classes allow. */
export function javaPath(path: string, workingDirectory: string): string {
  return resolve(workingDirectory, path.replace(/^file:/i, ''))
}
