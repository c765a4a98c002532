import { SAMPLED_FILES } from '../runs.js'
import { type Seconds, secondsOf } from './seconds.js'
import { keyOf, reusesCluster, type TestFile } from './test-files.js'

const GATE_PROJECTS = ['quick', 'slow', 'slow-mocks']

/** The gate runs these files too. It may take 35 minutes on two idle cores, so measure it before you add one. */
export const GATE_FILES = [
  'test/safety/read-only/read-only.long.test.ts',
  'test/salvage/produce/killed.long.test.ts',
  'test/real-brokers/crash.test.ts',
  'test/real-brokers/hosts/guide.test.ts',
  'test/real-brokers/hosts/lost-quorum.test.ts',
  'test/real-brokers/hosts/segment-check.test.ts',
  'test/real-brokers/new-ids.test.ts',
  'test/real-brokers/random/draw.test.ts',
  'test/real-brokers/random/judge.test.ts',
  'test/real-brokers/random/sample.test.ts',
  'test/real-brokers/random/segments.test.ts',
]

const BALANCED_PARTS = 8

export function isInGate({ project, path }: TestFile): boolean {
  return GATE_PROJECTS.includes(project) || GATE_FILES.includes(path)
}

/** The files of the gate, of the balanced parts, and of the guest. `.ci/run` divides the last by their supervisors. */
export function partsOf(files: readonly TestFile[], seconds: Seconds): Map<string, TestFile[]> {
  // `slow` runs every case of a sampled file, so its sample would be repeated work.
  const isSample = ({ project, path }: TestFile): boolean => project === 'quick' && SAMPLED_FILES.includes(path)
  const others = files.filter((file) => !isInGate(file) && file.project !== 'guest')
  return new Map([
    ['gate', files.filter((file) => isInGate(file) && !isSample(file))],
    ...balance(others, seconds).map((part, index) => [`tests-${index + 1}`, part] as const),
    ['guest', files.filter(({ project }) => project === 'guest')],
  ])
}

/** How long the files take in seconds, if they keep all workers of their projects busy. */
export function durationOf(files: readonly TestFile[], seconds: Seconds): number {
  return files.reduce((sum, file) => sum + secondsOf(file, seconds) / file.workers, 0)
}

/** Gives the longest remaining group of files to the shortest part, until none is left. Names break ties. */
function balance(files: readonly TestFile[], seconds: Seconds): TestFile[][] {
  const byName = files.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  const groups = Map.groupBy(byName, groupOf)
  const longestFirst = (a: TestFile[], b: TestFile[]): number => durationOf(b, seconds) - durationOf(a, seconds)
  const parts = Array.from({ length: BALANCED_PARTS }, (): TestFile[] => [])
  for (const group of [...groups.values()].sort(longestFirst))
    parts
      .toSorted(longestFirst)
      .at(-1)
      ?.push(...group)
  return parts
}

/** Files that share a preparation stay together. The system tests share their packages and their control plane. */
function groupOf(file: TestFile): string {
  if (file.project === 'system') return 'system'
  return reusesCluster(file) ? 'reused cluster' : keyOf(file)
}
