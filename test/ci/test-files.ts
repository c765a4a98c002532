import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { createVitest, type TestProject } from 'vitest/node'

/** A test file in one project. Two projects can run the same file, with different numbers of random cases. */
export interface TestFile {
  readonly project: string
  /** The path from the root of the repository. */
  readonly path: string
  /** The number of files that the project runs at once. */
  readonly workers: number
}

/** `unit` repeats the files of other projects for a run by name, and `tools` has no tests. */
const UNCHECKED_PROJECTS = ['unit', 'tools']

export function testFileOf({ project, moduleId }: { project: TestProject; moduleId: string }): TestFile {
  const { root, maxWorkers = 1 } = project.config
  return { project: project.name, path: relative(root, moduleId), workers: maxWorkers }
}

export function keyOf({ project, path }: TestFile): string {
  return `${project} ${path}`
}

/** Asks Vitest for the files of its projects, in the order of the projects in vitest.config.ts. */
export async function listTestFiles(): Promise<TestFile[]> {
  const vitest = await createVitest('test', { watch: false })
  try {
    // The guest's project hides the files of the machine that GUEST_MACHINE does not name.
    vitest.getProjectByName('guest').config.exclude = []
    const files = (await vitest.globTestSpecifications()).map(testFileOf).sort((a, b) => (a.path < b.path ? -1 : 1))
    return vitest.projects
      .filter(({ name }) => !UNCHECKED_PROJECTS.includes(name))
      .flatMap(({ name }) => files.filter(({ project }) => project === name))
  } finally {
    await vitest.close()
  }
}

export function reusesCluster({ project, path }: TestFile): boolean {
  return project === 'kafka' && readFileSync(path, 'utf8').includes('reusedCluster()')
}
