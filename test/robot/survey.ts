import { isDeepStrictEqual } from 'node:util'
import { addTo, countUp } from '../../src/lib/groups.js'
import type { KnownFailure } from './known-failures.js'
import type { Outcome } from './robot.js'

/** The seeds that the environment selects: ROBOT_SEED lists some, as in 7,20-29, and ROBOT_INCIDENTS counts them from ROBOT_FIRST. */
export function selectedSeeds(usual: number): number[] {
  const { ROBOT_SEED, ROBOT_INCIDENTS, ROBOT_FIRST = 0 } = process.env
  const counted = (first: number, length: number) => Array.from({ length }, (_, index) => first + index)
  if (ROBOT_SEED === undefined) return counted(Number(ROBOT_FIRST), Number(ROBOT_INCIDENTS ?? usual))
  return ROBOT_SEED.split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number)
    return counted(first!, last! - first! + 1)
  })
}

/** The outcomes of many incidents, counted by kind. */
export class Survey {
  incidents = 0
  failed = 0
  /** Incidents that passed with an exemption, or in which another way was cheaper. */
  excused = 0
  /** The seeds of each kind of failure, in the order in which they ran. */
  readonly failures = new Map<string, number[]>()
  /** The seeds in which each other way was cheaper. */
  readonly cheaper = new Map<string, number[]>()
  /** The seeds that needed each exemption. */
  readonly exemptions = new Map<string, number[]>()
  /** The seeds that failed without being known to, or whose known failure has changed or is gone. */
  readonly unexpected: number[] = []
  readonly steps = new Map<string, number>()
  readonly mishaps = new Map<string, number>()
  /** The seed of each acknowledged record that was lost, by cause. */
  readonly #losses = new Map<string, number[]>()
  /** The same for those that count in the cost, whatever their cause. */
  readonly #costlyLosses: number[] = []
  #mostSteps = 0
  readonly #startedAt = performance.now()

  constructor(private readonly known: ReadonlyMap<number, KnownFailure> = new Map()) {}

  add({ seed, failures, exemptions, cheaper, steps, mishaps, losses, cost }: Outcome): void {
    this.incidents += 1
    const kinds = failures.map(({ kind }) => kind)
    if (!isDeepStrictEqual(kinds, this.known.get(seed)?.kinds ?? [])) this.unexpected.push(seed)
    if (failures.length > 0) this.failed += 1
    else if (exemptions.length + cheaper.length > 0) this.excused += 1
    for (const { cause } of losses) addTo(this.#losses, cause.text, seed)
    this.#costlyLosses.push(...Array<number>(cost[0]!).fill(seed))
    for (const rival of cheaper) addTo(this.cheaper, rival, seed)
    for (const { kind } of failures) addTo(this.failures, kind, seed)
    for (const kind of exemptions) addTo(this.exemptions, kind, seed)
    for (const kind of new Set(steps)) countUp(this.steps, kind, 1)
    for (const kind of new Set(mishaps)) countUp(this.mishaps, kind, 1)
    this.#mostSteps = Math.max(this.#mostSteps, steps.length)
  }

  /** The number before each row counts incidents. */
  text(): string {
    const table = (title: string, rows: Iterable<readonly [string, number]>): string[] => [
      title,
      ...[...rows].sort(([, a], [, b]) => b - a).map(([kind, count]) => `${String(count).padStart(7)}  ${kind}`),
    ]
    const withSeeds = (rows: ReadonlyMap<string, number[]>, most?: number) =>
      [...rows].map(([kind, seeds]) => [`${kind} (seeds ${seeds.slice(0, most).join(', ')})`, seeds.length] as const)
    const lost = (seeds: readonly number[]) => `${seeds.length} records in ${new Set(seeds).size} incidents`
    const passed = `${this.incidents - this.failed} of ${this.incidents} incidents passed, ${this.excused} of them excused`
    const ms = ((performance.now() - this.#startedAt) / this.incidents).toFixed(1)
    return [
      `${passed}; at most ${this.#mostSteps} steps; ${ms} ms each`,
      ...table('Failures', withSeeds(this.failures, 12)),
      ...table(
        `Acknowledged and lost: ${lost([...this.#losses.values()].flat())}; of those at stake at the beginning, ${lost(this.#costlyLosses)}`,
        withSeeds(
          new Map(
            [...this.#losses].map(([cause, seeds]) => [`${cause}: ${seeds.length} records`, [...new Set(seeds)]]),
          ),
        ),
      ),
      ...table('Cheaper, and excused', withSeeds(this.cheaper)),
      ...table('Exemptions', withSeeds(this.exemptions, 12)),
      ...table('Steps', this.steps),
      ...table('Mishaps', this.mishaps),
    ].join('\n')
  }
}

/**
 * Runs the seeds, and throws the story of the first with an unexpected result. With ROBOT_SURVEY set it runs them all and
 * prints the survey. With only ROBOT_SEED set it prints each incident's story, failed or not.
 */
export async function checkIncidents(
  seeds: readonly number[],
  run: (seed: number) => Promise<Outcome>,
  known?: ReadonlyMap<number, KnownFailure>,
): Promise<Survey> {
  const { ROBOT_SURVEY, ROBOT_SEED } = process.env
  const survey = new Survey(known)
  for (const seed of seeds) {
    const outcome = await run(seed)
    survey.add(outcome)
    if (ROBOT_SURVEY !== undefined) continue
    if (ROBOT_SEED !== undefined) process.stdout.write(`${outcome.story}\n`)
    else if (survey.unexpected.length > 0) {
      const expected = known?.get(seed)?.kinds.join('; ')
      const note = expected === undefined ? '' : `, which known-failures.ts expects to fail with "${expected}"`
      throw new Error(`ROBOT_SEED=${seed} replays this incident${note}\n${outcome.story}`)
    }
  }
  if (ROBOT_SURVEY !== undefined) process.stdout.write(`${survey.text()}\n`)
  return survey
}
