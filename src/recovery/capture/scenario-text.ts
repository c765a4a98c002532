import type { Scenario } from '../../simulator/scenario.js'

/**
 * Returns the text of a scenario file in pieces, one for each topic. Each broker and partition has its own line, so
 * that the file is easy to read, compare and edit. The result can be iterated more than once.
 */
export function scenarioText(scenario: Scenario): Iterable<string> {
  return { [Symbol.iterator]: () => pieces(scenario) }
}

function* pieces({ brokers, topics, ...rest }: Scenario): Generator<string> {
  yield '{\n'
  for (const [key, value] of Object.entries(rest)) yield `  ${JSON.stringify(key)}: ${JSON.stringify(value)},\n`
  yield `  "brokers": ${listText(brokers.map(lineOf), 4)},\n  "topics": [`
  for (const [index, { partitions, ...topic }] of topics.entries()) {
    const head = JSON.stringify(topic)
    const text =
      partitions === undefined ? head : `${head.slice(0, -1)},"partitions":${listText(partitions.map(lineOf), 6)}}`
    yield `${index === 0 ? '' : ','}\n    ${text}`
  }
  yield `${topics.length === 0 ? '' : '\n  '}]\n}\n`
}

function lineOf(value: object): string {
  return JSON.stringify(value)
}

function listText(entries: readonly string[], indent: number): string {
  const space = ' '.repeat(indent)
  return entries.length === 0 ? '[]' : `[\n${space}${entries.join(`,\n${space}`)}\n${space.slice(2)}]`
}
