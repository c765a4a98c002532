import { mkdir } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** Makes a repository with the files of this checkout as they are now, committed or not, and returns its URL. */
export async function repositoryAt(path: string): Promise<string> {
  await execa('git', ['init', '--quiet', '--bare', path])
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost', '-c', 'commit.gpgsign=false']
  const git = [...author, '--git-dir', path, '--work-tree', root]
  await execa('git', [...git, 'add', '--all'], { cwd: root })
  await execa('git', [...git, 'commit', '--quiet', '--no-verify', '--message', 'Test'], { cwd: root })
  return `git+file://${path}`
}

/** Runs the manual's `npm install --global` of an archive or a git URL, into a new folder. */
export async function installGlobally(source: string, prefix: string): Promise<void> {
  await mkdir(prefix)
  await execa('npm', ['install', '--global', '--prefix', prefix, source], {
    cwd: prefix,
    // As on many servers: npm then leaves out development dependencies unless it is asked for them.
    env: { NODE_ENV: 'production' },
  })
}
