import { posix } from 'node:path'
import { kubectlArgv, type Scope } from './kubectl.js'
import { type Member, mountOf } from './node.js'
import type { Container } from './objects.js'

/** Names from the cluster go into a command for the operator's shell only if they need no quotes. */
const PLAIN_WORD = /^[\w.:@/-]+$/

/**
 * Names the first client that Bitnami's chart has created, with a command that writes its SASL/PLAIN login. The
 * operator runs it, since this program reads no Secret. Null if the pod shows no such client.
 */
export function chartLoginText(scope: Scope, { definition }: Member, protocol: string): string | null {
  for (const container of [...(definition.spec.initContainers ?? []), ...definition.spec.containers]) {
    const user = variableOf(container, 'KAFKA_CLIENT_USERS')?.value?.split(',')[0]
    const { name, key } = passwordsOf(definition, container) ?? {}
    if (user === undefined || name === undefined || key === undefined) continue
    const get = kubectlArgv(scope, 'get', 'secret', name)
    if (![user, key, protocol, ...get].every((word) => PLAIN_WORD.test(word))) continue
    const password = `$(${get.join(' ')} -o 'go-template={{index .data "${key}" | base64decode}}' | sed 's/,.*//')`
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule'
    const jaas = `"sasl.jaas.config=${module} required username='${user}' password='${password}';"`
    const write = `for line in security.protocol=${protocol} sasl.mechanism=PLAIN ${jaas}; do echo "$line"; done`
    return `The password of ${user} is in Secret ${name}. This writes the file: (umask 077; ${write} >admin.properties)`
  }
  return null
}

function variableOf({ env = [] }: Container, name: string) {
  return env.find((variable) => variable.name === name)
}

/** The chart passes the passwords either as a variable or as a file. */
function passwordsOf(
  definition: Member['definition'],
  container: Container,
): { name: string; key: string } | undefined {
  const file = variableOf(container, 'KAFKA_CLIENT_PASSWORDS_FILE')?.value
  if (file === undefined) return variableOf(container, 'KAFKA_CLIENT_PASSWORDS')?.valueFrom?.secretKeyRef
  const { secret, projected } = mountOf({ definition, container }, file)?.volume ?? {}
  const name = secret?.secretName ?? projected?.sources?.find((source) => source.secret)?.secret?.name
  return name === undefined ? undefined : { name, key: posix.basename(file) }
}
