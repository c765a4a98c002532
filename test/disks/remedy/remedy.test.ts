import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { withHold } from '../../../src/disks/copy/held-dirs.js'
import { replaceFileChanges } from '../../../src/disks/inspection/check.js'
import { readRemedy } from '../../../src/disks/remedy/journal.js'
import { applyRemedy, type Remedy } from '../../../src/disks/remedy/remedy.js'
import { undoRemedy } from '../../../src/disks/remedy/undo.js'
import { hostPath } from '../../../src/lib/files/host-path.js'
import { hostsBehind } from '../../hosts/prefixes.js'
import { tree } from '../copy/disks.js'
import { checkpoint, madeDisk } from '../log-dir/made-disk.js'

const EPOCHS = 't-0/leader-epoch-checkpoint'
const HIGH_WATERMARKS = 'replication-offset-checkpoint'

describe.runIf(process.platform === 'linux').each([
  ['with', checkpoint('t 0 5')],
  ['without', null],
])('undoing a remedy on a disk %s checkpointed high watermarks', (_, highWatermarks) => {
  /** A log directory from which a remedy has moved a damaged epoch checkpoint. */
  async function remediedDisk() {
    const dir = madeDisk({ [EPOCHS]: 'damaged', [HIGH_WATERMARKS]: highWatermarks })
    if (highWatermarks !== null) utimesSync(join(dir, HIGH_WATERMARKS), 1_000, 1_000)
    const disks = hostsBehind(['env']).disks()
    const onHost = hostPath(1, dir)
    const folder = `${dir}-journal`
    const remedy: Remedy = {
      clusterId: 'played',
      broker: 1,
      name: 'remedy',
      faults: [],
      dirs: new Map([[onHost, `${onHost}.aside`]]),
      changes: [{ kind: 'aside', path: join(onHost, EPOCHS) }],
    }
    await withHold(disks, { broker: 1, dirs: [onHost] }, (held) => applyRemedy(held, remedy, folder, () => {}))
    expect(tree(dir)[EPOCHS]).toBeUndefined()
    return { dir, undo: async () => undoRemedy(disks, await readRemedy(folder)) }
  }

  test('restores the original if the broker has stayed down', async () => {
    const { dir, undo } = await remediedDisk()
    expect(await undo()).toBeNull()
    expect(tree(dir)[EPOCHS]).toBe('damaged')
  })

  test('is refused, with nothing changed, if the broker has run since', async () => {
    const { dir, undo } = await remediedDisk()
    writeFileSync(join(dir, HIGH_WATERMARKS), checkpoint('t 0 9'))
    const before = tree(dir)
    await expect(undo()).rejects.toThrow('Node 1 has run since the remedy')
    expect(tree(dir)).toEqual(before)
  })
})

describe.runIf(process.platform === 'linux')('undoing a remedy that has replaced quorum-state', () => {
  const STATE = '__cluster_metadata-0/quorum-state'

  async function remediedDisk() {
    const dir = madeDisk({ [STATE]: 'damaged' })
    utimesSync(join(dir, STATE), 1_000, 1_000)
    const disks = hostsBehind(['env']).disks()
    const onHost = hostPath(1, dir)
    const folder = `${dir}-journal`
    const user = { uid: process.getuid!(), gid: process.getgid!(), mode: 0o644 }
    const changes = replaceFileChanges(join(onHost, STATE), '{"leaderEpoch":2}\n', true, { user })
    const dirs = new Map([[onHost, `${onHost}.aside`]])
    const remedy: Remedy = { clusterId: 'played', broker: 1, name: 'remedy', faults: [], dirs, changes }
    await withHold(disks, { broker: 1, dirs: [onHost] }, (held) => applyRemedy(held, remedy, folder, () => {}))
    expect(tree(dir)[STATE]).toBe('{"leaderEpoch":2}\n')
    return { dir, undo: async () => undoRemedy(disks, await readRemedy(folder)) }
  }

  test('restores the original if the controller has stayed down', async () => {
    const { dir, undo } = await remediedDisk()
    expect(await undo()).toBeNull()
    expect(tree(dir)[STATE]).toBe('damaged')
  })

  test('is refused if the controller has written the file since', async () => {
    const { dir, undo } = await remediedDisk()
    writeFileSync(join(dir, STATE), '{"leaderEpoch":2}')
    await expect(undo()).rejects.toThrow('Node 1 has run since the remedy')
  })
})
