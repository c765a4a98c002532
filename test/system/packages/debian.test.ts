import { mkdir, readFile, readlink, writeFile } from 'node:fs/promises'
import { execa } from 'execa'
import { describe, expect, inject, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'
import { manual } from '../../docs/documents.js'

const folder = ownFolder()

describe.runIf(process.getuid?.() === 0)('the Debian package', () => {
  test('installs both programs with man pages and completions, and leaves nothing when it is removed', async () => {
    // A system of its own: this machine's list of packages stays as it is.
    const root = folder.path('root')
    await mkdir(`${root}/var/lib/dpkg/info`, { recursive: true })
    await mkdir(`${root}/var/lib/dpkg/updates`)
    await writeFile(`${root}/var/lib/dpkg/status`, '')
    const dpkg = (...args: readonly string[]) => execa('dpkg', [`--root=${root}`, '--force-depends', ...args])
    const installed = async () =>
      (await execa('find', ['usr', '-not', '-type', 'd'], { cwd: root })).stdout.split('\n').sort()

    await dpkg('--install', inject('packages').debian)
    expect(await installed()).toEqual([
      'usr/bin/kafka-recovery',
      'usr/bin/kafka-unclean-recovery',
      'usr/share/bash-completion/completions/kafka-recovery',
      'usr/share/bash-completion/completions/kafka-unclean-recovery',
      ...['copyright', ...manual].map((name) => `usr/share/doc/kafka-recovery/${name}`).sort(),
      'usr/share/fish/vendor_completions.d/kafka-recovery.fish',
      'usr/share/fish/vendor_completions.d/kafka-unclean-recovery.fish',
      'usr/share/man/man1/kafka-recovery.1',
      'usr/share/man/man1/kafka-unclean-recovery.1',
      'usr/share/zsh/vendor-completions/_kafka-recovery',
    ])
    expect(await readlink(`${root}/usr/bin/kafka-unclean-recovery`)).toBe('kafka-recovery')
    const { stdout } = await execa(`${root}/usr/bin/kafka-unclean-recovery`, ['--help'])
    expect(stdout).toContain('Usage: kafka-unclean-recovery')

    await dpkg('--remove', 'kafka-recovery')
    expect((await execa('find', ['.', '-name', '*kafka*'], { cwd: root })).stdout).toBe('')
    expect(await readFile(`${root}/var/lib/dpkg/status`, 'utf8')).not.toContain('Status: install ok')
  })
})
