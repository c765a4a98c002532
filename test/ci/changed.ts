import { execa } from 'execa'
import { parseBelow } from '../architecture/imports.js'
import { foldersOf } from './folders.js'
import { isInGate } from './parts.js'
import type { TestFile } from './test-files.js'

/** The paths that differ from a commit, with uncommitted and untracked ones. A moved file counts in both places. */
export async function pathsChangedSince(commit: string, cwd = '.'): Promise<string[]> {
  const git = execa({ cwd })
  const found = await git({ reject: false })`git rev-parse --verify --end-of-options ${commit}^{commit}`
  if (found.failed) throw new Error(`Git finds no commit '${commit}' here. Name a commit or a branch, such as main.`)
  const tracked = await git`git diff --name-only --no-renames -z ${found.stdout} --`
  const untracked = await git`git ls-files --others --exclude-standard -z`
  return `${tracked.stdout}${untracked.stdout}`.split('\0').filter((path) => path !== '')
}

/** The files outside the gate that belong to a changed folder, or whose own code or helpers have changed. */
export function affectedBy(changed: readonly string[], files: readonly TestFile[]): TestFile[] {
  const edited = editedTestCode(changed.filter((path) => path.startsWith('test/')))
  const hasChanged = (folder: string): boolean => changed.some((path) => path.startsWith(folder))
  return files.filter((file) => !isInGate(file) && (edited.has(file.path) || foldersOf(file.path).some(hasChanged)))
}

/**
 * The changed files of test/, and those that import them directly or indirectly. Imports do not show who reads a script,
 * a Java source or an input file, so such a file counts as a change to its whole suite, such as test/real-brokers/.
 */
function editedTestCode(changed: readonly string[]): Set<string> {
  if (changed.length === 0) return new Set()
  const modules = [...parseBelow('test')]
  const suiteOf = (path: string) => path.split('/')[1]
  const suites = changed.filter((path) => !/\.(tsx?|md)$/.test(path)).map(suiteOf)
  // The input files in test/cases/ are shared, so their readers are found by the folder's name.
  const readers = modules.filter(
    ([path, { text }]) => suites.includes(suiteOf(path)) || (suites.includes('cases') && text.includes('/cases/')),
  )
  const edited = new Set([...changed, ...readers.map(([path]) => path)])
  // The loop also visits the paths that it adds.
  for (const path of edited) for (const [importer, { files }] of modules) if (files.includes(path)) edited.add(importer)
  return edited
}
