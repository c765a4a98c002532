import { readFileSync } from 'node:fs'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** These take minutes each. On a clean checkout Vitest knows no times, and a late one would keep a single worker busy. */
const LONGEST = ['crash/kill', 'faults/campaign', 'terminal/fuzz', 'robot/robot', 'crash/disk', 'secrets/secrets']

/** Files that share a process are ordered by what they leave to the next one. */
export class FileOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placed = (await super.sort(files)).map((file) => ({ file, place: placeOf(file.moduleId) }))
    return placed.sort((a, b) => a.place - b.place).map(({ file }) => file)
  }
}

function placeOf(path: string): number {
  const longest = LONGEST.findIndex((name) => path.endsWith(`${name}.long.test.ts`))
  if (longest !== -1) return longest - LONGEST.length
  const source = readFileSync(path, 'utf8')
  // Every file after such a one loads all sources again.
  if (source.includes('vi.resetModules()')) return 2
  // The reused cluster runs until the process ends, and would slow down the files that start their own.
  return source.includes('reusedCluster()') ? 1 : 0
}
