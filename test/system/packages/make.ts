import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import type { TestProject } from 'vitest/node'

declare module 'vitest' {
  interface ProvidedContext {
    /** Everything that is handed out: npm's archive, the single executable, the Debian package. */
    packages: Readonly<Record<'folder' | 'npm' | 'executable' | 'debian', string>>
  }
}

/** Makes all packages once, as a release does. */
export default async function setup({ provide }: TestProject): Promise<() => Promise<void>> {
  const folder = await mkdtemp(join(tmpdir(), 'kafka-recovery-packages-'))
  await execa('npm', ['run', '--silent', 'package', '--', '--output', join(folder, 'made'), `linux-${process.arch}`])
  const names = await readdir(join(folder, 'made'))
  const file = (end: RegExp) => join(folder, 'made', names.find((name) => end.test(name)) ?? 'missing')
  provide('packages', {
    folder: join(folder, 'made'),
    npm: file(/\.tgz$/),
    executable: file(/linux-\w+$/),
    debian: file(/\.deb$/),
  })
  return () => rm(folder, { recursive: true, force: true })
}
