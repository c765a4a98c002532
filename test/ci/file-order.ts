import { readFileSync } from 'node:fs'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { readSeconds, secondsOf } from './seconds.js'
import { reusesCluster, type TestFile, testFileOf } from './test-files.js'

/**
 * Files that share a process are ordered by what they leave to the next one. Apart from that the longest file goes first,
 * because a late one would keep a single worker busy.
 */
export class FileOrder extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const measured = readSeconds()
    return (await super.sort(specifications))
      .map((specification) => {
        const file = testFileOf(specification)
        const seconds = secondsOf(file, measured)
        return { specification, project: file.project, seconds, place: placeOf(file, seconds) }
      })
      .sort((a, b) => a.project.localeCompare(b.project) || a.place - b.place || b.seconds - a.seconds)
      .map(({ specification }) => specification)
  }
}

/** A file that takes longer than this costs more at the end of a run than loading the sources again does. */
const LATE_FILE_SECONDS = 60

function placeOf(file: TestFile, seconds: number): number {
  // Every file after such a one loads all sources again.
  if (seconds <= LATE_FILE_SECONDS && readFileSync(file.path, 'utf8').includes('vi.resetModules()')) return 2
  // The reused cluster runs until the process ends, and would slow down the files that start their own.
  return reusesCluster(file) ? 1 : 0
}
