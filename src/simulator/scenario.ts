import type { z } from 'zod'
import { InputFileError } from '../lib/input-file-error.js'
import { eachInSlices, sharedSlices } from '../lib/slices.js'
import { pathText, readStrictJson } from '../lib/strict-json.js'
import { firstMistake } from './scenario/scenario-checks.js'
import { type Scenario, type ScenarioTopic, scenarioSchema } from './scenario/scenario-schema.js'
import { SERVED_API_NAMES } from './server/api-table.js'

export type { Scenario, ScenarioEvent } from './scenario/scenario-schema.js'

/**
 * Reads a scenario file.
 * @param fileName for messages only
 * @throws InputFileError with one line: file, place, what is wrong
 */
export function parseScenario(bytes: Uint8Array, fileName: string): Scenario {
  return checkScenario(readStrictJson(bytes, fileName, { listsPartitions: true }).value, fileName)
}

/** Checks a scenario that was made by a program rather than read from a file. */
export function checkScenario(value: unknown, fileName: string): Scenario {
  const scenario = checkSchema(value, fileName)
  checkConsistency(scenario, fileName)
  return scenario
}

/**
 * Checks a typed scenario that may be large. It goes topic by topic, so that no second copy is made, and yields to the
 * event loop in between.
 * @throws InputFileError
 */
export async function checkMadeScenario(scenario: Scenario, name: string): Promise<void> {
  const { clusterId, brokers, topics } = scenario
  checkSchema({ ...scenario, topics: [] }, name)
  await eachInSlices(topics, sharedSlices, 1, (topic) => {
    checkSchema({ clusterId, brokers, topics: [topic] }, `${name}, topic ${topic.name}`)
  })
  checkConsistency(scenario, name)
}

function checkSchema(value: unknown, name: string): Scenario {
  const parsed = scenarioSchema.safeParse(value)
  if (!parsed.success) throw new InputFileError(`${name}: ${describeIssue(parsed.error)}`)
  return parsed.data
}

/**
 * Returns a topic that rebuilds its partitions on each access. Keeping all those of a large cluster would take 1 GB.
 */
export function withPartitions(
  topic: Omit<ScenarioTopic, 'partitions'>,
  make: () => NonNullable<ScenarioTopic['partitions']>,
): ScenarioTopic {
  return Object.defineProperty({ ...topic }, 'partitions', { enumerable: true, get: make })
}

/** Checks for contradictions between parts of the scenario, which the schema cannot detect. */
function checkConsistency(scenario: Scenario, name: string): void {
  const mistake = firstMistake(scenario, SERVED_API_NAMES)
  if (mistake !== null) throw new InputFileError(`${name}: ${mistake.path}: ${mistake.problem}`)
}

/** The first issue as `path: what is wrong`; `whole` stands for the empty path. */
export function describeIssue(error: z.ZodError, whole = 'the file'): string {
  const issue = innermost(error.issues)
  if (issue === undefined) return 'is no scenario'
  if (issue.code === 'unrecognized_keys') {
    const keys = issue.keys.map((key) => JSON.stringify(key)).join(', ')
    return `${pathOr(whole, [...issue.path, ...issue.keys.slice(0, 1)])}: unknown key ${keys}`
  }
  return `${pathOr(whole, issue.path)}: ${issue.message}`
}

/** Returns the first issue. For a union, that is the issue of the alternative that matched best. */
function innermost(issues: readonly z.core.$ZodIssue[]): z.core.$ZodIssue | undefined {
  const [issue] = issues
  if (issue?.code !== 'invalid_union') return issue
  const nested = issue.errors
    .map((branch) => innermost(branch))
    .filter((one) => one !== undefined)
    .sort((a, b) => b.path.length - a.path.length)[0]
  const unknown = issue.errors.flat().find((one) => one.code === 'unrecognized_keys')
  const best = nested !== undefined && nested.path.length > 0 ? nested : (unknown ?? issue)
  return best === issue
    ? { ...issue, message: 'has none of the forms that are allowed here' }
    : { ...best, path: [...issue.path, ...best.path] }
}

function pathOr(whole: string, path: readonly PropertyKey[]): string {
  return pathText(path.map((part) => (typeof part === 'number' ? part : String(part)))) || whole
}
