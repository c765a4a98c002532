import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmdirSync, statSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { systemCalls } from '../../../src/disks/copy/system-calls.js'
import { isInUse } from '../../../src/disks/log-dir/broker-lock.js'
import { localFiles } from '../../../src/hosts/local-files.js'
import { canMount } from '../../safety/crash/small-disk.js'

it.runIf(canMount())('the lock files of two disks are distinguished although they have the same inode', async () => {
  const disks = [0, 1].map(() => mkdtempSync(join(tmpdir(), 'lock-')))
  for (const disk of disks) {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=32k', 'tmpfs', disk])
    writeFileSync(join(disk, '.lock'), '')
  }
  const handle = await open(join(disks[0]!, '.lock'), 'r+')
  try {
    expect(new Set(disks.map((disk) => statSync(join(disk, '.lock')).ino)).size).toBe(1)
    expect(systemCalls().tryLock(handle.fd)).toBe(true)
    expect(await Promise.all(disks.map((disk) => isInUse(localFiles, disk)))).toEqual([true, false])
  } finally {
    await handle.close()
    for (const disk of disks) {
      execFileSync('umount', [disk])
      rmdirSync(disk)
    }
  }
})
