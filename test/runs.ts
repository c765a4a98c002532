/**
 * How hard random runs look, against what their files say: `npm test` draws a tenth, `npm run test:long` four times as many
 * (vitest.config.ts). `FC_RUNS=20` looks twenty times as hard, FC_SEED=N elsewhere.
 */
export const RUNS = Number(process.env.FC_RUNS ?? 1)

/** For `numRuns`: this many times RUNS; whole, and at least one. */
export function runs(count: number): number {
  return Math.max(1, Math.ceil(count * RUNS))
}

/** Of cases that are alike, every third one in `npm test`, and all in `npm run test:long`. */
export function someOf<T>(cases: readonly T[]): readonly T[] {
  return cases.filter((_, index) => RUNS > 1 || index % 3 === 0)
}

/** `npm test` runs a sample of these files' cases, and `npm run test:slow` runs all of them. */
export const SAMPLED_FILES: readonly string[] = ['test/robot/robot.property.test.ts']

/** These slow files run on the sources, because their mocks would not reach into the build. */
export const MOCKING_FILES = [
  'test/disks/copy/killed.slow.test.ts',
  'test/safety/faults/campaign.slow.test.ts',
  'test/safety/hostile/shown-names.slow.test.ts',
]

/** In `npm test` every third case; all elsewhere. Its file belongs in SAMPLED_FILES. */
export function sampleOf<T>(cases: readonly T[]): readonly T[] {
  return cases.filter((_, index) => process.env.TEST_SAMPLE !== '1' || index % 3 === 0)
}

/** Without the cases of these names, that wait for brokers or controllers that never answer: `npm run test:long` has them. */
export function withoutSilent<T extends readonly [name: string, ...unknown[]]>(
  cases: readonly T[],
  ...silent: readonly string[]
): readonly T[] {
  return cases.filter(([name]) => RUNS > 1 || !silent.includes(name))
}
