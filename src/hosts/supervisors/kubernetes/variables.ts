import type { Environment } from '../../image-layouts.js'
import type { ConfigMaps } from './namespace.js'
import type { Member } from './node.js'
import type { Container } from './objects.js'

/** The placeholder for a value that only the pod knows. It looks like a config provider's, which is unknown too. */
export function unknown(name: string): string {
  return `\${${name}}`
}

export function isKnown(value: string | undefined): value is string {
  return value !== undefined && !value.includes('${')
}

/** The variables that the kubelet gives a container. Those from Secrets are unknown. */
export function variablesOf(member: Member, container: Container, namespace: string, maps: ConfigMaps): Environment {
  const { name: podName, definition, pod } = member
  const { labels = {}, annotations = {} } = definition.metadata
  const fields = new Map<string, string | undefined>([
    ['metadata.name', podName],
    ['metadata.namespace', namespace],
    ['spec.nodeName', definition.spec.nodeName],
    ['status.podIP', pod?.status.podIP],
    ['status.hostIP', pod?.status.hostIP],
    ...Object.entries(labels).map(([key, value]) => [`metadata.labels['${key}']`, value] as const),
    ...Object.entries(annotations).map(([key, value]) => [`metadata.annotations['${key}']`, value] as const),
  ])
  const variables = new Map<string, string>()
  if (definition.spec.hostNetwork !== true) variables.set('HOSTNAME', definition.spec.hostname ?? podName)
  for (const { prefix = '', configMapRef } of container.envFrom ?? []) {
    for (const [key, value] of Object.entries(maps.get(configMapRef?.name ?? '') ?? {}))
      variables.set(prefix + key, value)
  }
  for (const { name, value = '', valueFrom } of container.env ?? []) {
    const { fieldRef, configMapKeyRef: entry } = valueFrom ?? {}
    const referenced = entry ? maps.get(entry.name)?.[entry.key] : fields.get(fieldRef?.fieldPath ?? '')
    const given = expandReferences(value, variables).replace(/\$\((\w+)\)/g, (_, other: string) => unknown(other))
    variables.set(name, valueFrom === undefined ? given : (referenced ?? unknown(name)))
  }
  return variables
}

/** Replaces `$(NAME)` and `$$`, as the kubelet does in variables and commands. */
export function expandReferences(text: string, variables: Environment): string {
  return text.replace(/\$\$|\$\(([\w.-]+)\)/g, (all, name?: string) =>
    name === undefined ? '$' : (variables.get(name) ?? all),
  )
}

/** A word of the shell, with its quotes and substitutions, or an operator that ends a command. */
const TOKEN = /#.*|(?:"[^"]*"|'[^']*'|`[^`]*`|\$\((?:[^()]|\([^()]*\))*\)|[^\s;&|])+|&&|[|;&\n]/g

/**
 * Follows the assignments of a start script without running it. Returns the variables, and the words of its commands.
 *
 * All pods of a StatefulSet have one template, so a script usually computes the node id, as in `export
 * KAFKA_NODE_ID=$((${HOSTNAME##*-} + 1))`. Whatever needs a program's output, or depends on a condition, is unknown.
 */
export function followScript(script: string, given: Environment): { variables: Environment; words: string[] } {
  const variables = new Map(given)
  const words: string[] = []
  let [depth, isAfterTest, program] = [0, false, '']
  for (const token of script.replaceAll('\\\n', '').match(TOKEN) ?? []) {
    const [, name, append, value = ''] = /^(\w+)(\+?)=(.*)$/s.exec(token) ?? []
    const isCertain = depth === 0 && !isAfterTest
    if (/^[#|;&\n]/.test(token)) {
      isAfterTest = token === '|' || (token === '&&' && (isAfterTest || /^(\[+|test|grep)$/.test(program)))
      program = ''
    } else if (name !== undefined && (!isCertain || ['', 'export', 'env'].includes(program))) {
      variables.set(name, isCertain && !append ? expandWord(value, variables) : unknown(name))
    } else if (program === 'unset') {
      if (variables.has(token)) variables.set(token, isCertain ? '' : unknown(token))
    } else {
      if (program === '' && /^(if|case|for|while|until)$/.test(token)) depth += 1
      if (program === '' && /^(fi|esac|done)$/.test(token)) depth -= 1
      depth += Number(token === '{') - Number(token === '}')
      if (!/^(then|else|do|exec)$/.test(token)) program ||= token
      words.push(expandWord(token, variables))
    }
  }
  return { variables, words }
}

function expandWord(word: string, variables: Environment): string {
  const lookUp = (name: string): string => variables.get(name) ?? unknown(name)
  const expand = (text: string): string =>
    text
      .replace(/\$\(hostname( -s)?\)/g, () => lookUp('HOSTNAME'))
      .replace(/\$(\w+)|\$\{(\w+)(##\*-)?\}/g, (_, bare?: string, braced?: string, lastPart?: string) =>
        lookUp(bare ?? braced ?? '').replace(lastPart ? /.*-/ : /^/, ''),
      )
      .replace(/\$\(\(([\w\s+]+)\)\)/g, (all, sum: string) => {
        const terms = sum.split('+').map((term) => Number(variables.get(term.trim()) ?? term))
        return terms.every(Number.isInteger) ? String(terms.reduce((a, b) => a + b)) : all
      })
      .replace(/\$\([^()]*\)|\$\(.*|`[^`]*`?/gs, () => unknown('command'))
  return word.replace(
    /'([^']*)'|"([^"]*)"|[^'"]+/g,
    (all, single?: string, double?: string) => single ?? expand(double ?? all),
  )
}
