import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** A change anywhere else, such as npm's rewriting of the lock file in its clone, does not make a build `modified`. */
const SOURCES = ['bin', 'build', 'src', 'package.json']

/**
 * The version of the sources in `root`, with their commit as build metadata: `1.2.3+1a2b3c4d`, or `1.2.3+1a2b3c4d.modified` with
 * uncommitted changes. It is `1.2.3` if the commit is unknown, since a build must not need git.
 */
export function versionOf(root) {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  // `git archive` writes the commit into this file (.gitattributes). npm downloads such an archive for a URL on GitHub.
  const archived = readFileSync(join(root, 'build/archived-commit.txt'), 'utf8')
  const commit = /^[0-9a-f]{8}/.exec(git(root, 'rev-parse', 'HEAD') ?? archived)?.[0]
  if (commit === undefined) return version
  return `${version}+${commit}${git(root, 'status', '--porcelain', '--', ...SOURCES) ? '.modified' : ''}`
}

/** The command's output, or null if git is missing or fails. */
function git(root, ...args) {
  // Sources that were unpacked inside another repository must not get that one's commit.
  if (!existsSync(join(root, '.git'))) return null
  const { status, stdout } = spawnSync('git', ['--no-optional-locks', ...args], { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout : null
}
