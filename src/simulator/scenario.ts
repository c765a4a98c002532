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
  const scenario = checkForm(value, fileName)
  checkSense(scenario, fileName)
  return scenario
}

/**
 * The same for one that has the right type and may be large: topic by topic, so that no second copy of it is made, in slices.
 * @throws InputFileError
 */
export async function checkMadeScenario(scenario: Scenario, name: string): Promise<void> {
  const { clusterId, brokers, topics } = scenario
  checkForm({ ...scenario, topics: [] }, name)
  await eachInSlices(topics, sharedSlices, 1, (topic) => {
    checkForm({ clusterId, brokers, topics: [topic] }, `${name}, topic ${topic.name}`)
  })
  checkSense(scenario, name)
}

function checkForm(value: unknown, name: string): Scenario {
  const parsed = scenarioSchema.safeParse(value)
  if (!parsed.success) throw new InputFileError(`${name}: ${describeIssue(parsed.error)}`)
  return parsed.data
}

/** A topic whose partitions are made again each time they are asked for: of a large cluster those of all topics would take a GB. */
export function withPartitions(
  topic: Omit<ScenarioTopic, 'partitions'>,
  make: () => NonNullable<ScenarioTopic['partitions']>,
): ScenarioTopic {
  return Object.defineProperty({ ...topic }, 'partitions', { enumerable: true, get: make })
}

/** What no schema sees: parts that contradict each other. */
function checkSense(scenario: Scenario, name: string): void {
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

/** Of a choice between forms, the issue of the form that came nearest. */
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
