import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { contents, type Disks, offsetsOf, outcomes, tree, writeDisks, writeFiles } from './disks.js'

// Every call that changes a file passes `hook.before`. A kill at that moment leaves the files as they are then.

const hook = vi.hoisted(() => {
  const state = {
    before: (_call: string): void => {},
    /** Has these methods of `object` pass the hook. */
    watched<T extends object>(object: T, names: readonly string[]): T {
      for (const name of names) {
        const call = (Reflect.get(object, name) as (...args: unknown[]) => unknown).bind(object)
        const hooked = (...args: unknown[]) => {
          state.before(name)
          return call(...args)
        }
        const isAsync = !name.endsWith('Sync') && name !== 'exchange'
        Reflect.set(object, name, isAsync ? async (...args: unknown[]) => hooked(...args) : hooked)
      }
      return object
    },
  }
  return state
})

vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>()
  const open: typeof real.open = async (path, flags, mode) => {
    if (flags === 'wx+') hook.before('create')
    return hook.watched(await real.open(path, flags, mode), ['write', 'truncate', 'chown', 'chmod', 'sync'])
  }
  return hook.watched({ ...real, open }, ['writeFile', 'rename', 'link', 'rm', 'chown', 'chmod', 'utimes'])
})
vi.mock('node:fs', async (original) =>
  hook.watched({ ...(await original<object>()) }, ['mkdirSync', 'writeFileSync', 'openSync']),
)

vi.resetModules()
const { copyLogs } = await import('../../../src/disks/copy/copy-logs.js')
const { undoCopy } = await import('../../../src/disks/copy/undo-copy.js')
const { systemCalls } = await import('../../../src/disks/copy/system-calls.js')
afterAll(() => void vi.resetModules())

type Files = Record<string, string>
const isLinux = process.platform === 'linux'
if (isLinux) hook.watched(systemCalls(), ['exchange'])

async function hooked<T>(before: (call: string) => void, run: () => Promise<T>): Promise<T> {
  hook.before = before
  try {
    return await run()
  } finally {
    hook.before = () => {}
  }
}

/** Each different state of the files that a run passes through. */
async function statesOf({ root }: Disks, run: () => Promise<unknown>): Promise<Files[]> {
  const states = new Set<string>()
  await hooked(() => states.add(JSON.stringify(tree(root))), run)
  return [...states].map((state) => JSON.parse(state))
}

function restore({ root }: Disks, state: Files): void {
  for (const name of readdirSync(root)) rmSync(join(root, name), { recursive: true })
  const files = Object.entries(state).sort(([a], [b]) => (a < b ? -1 : 1))
  writeFiles(root, Object.fromEntries(files.map(([name, text]) => [name, Buffer.from(text, 'latin1')])))
}

/** The two valid ends, and a check of any state between them. */
async function incident() {
  const written = await writeDisks()
  const disks = { ...written, request: { ...written.request, partitions: written.request.partitions.slice(0, 1) } }
  const { root, target, folder, request } = disks
  const now = () => ({
    all: tree(root),
    dir: contents(target),
    log: tree(join(target, 't-0')),
    offsets: offsetsOf(target),
  })
  const old = now()
  await copyLogs(request)
  const copied = now()
  const others = (dir: Files) =>
    Object.entries(dir)
      .filter(([name]) => !/^(t-0\/|\.lock$|kafka-recovery-copy-0\.\w{32}-delete\/($|scratch\/))/.test(name))
      .map(([name, text]) => [name, name.endsWith('-offset-checkpoint') ? text.match(/^(t 1|other-1) .*/gm) : text])
  /** @returns which log is in place */
  function expectStartable(): 'old' | 'copied' {
    const { dir, log, offsets } = now()
    expect([old.log, copied.log]).toContainEqual(log)
    const isOld = JSON.stringify(log) === JSON.stringify(old.log)
    const own = isOld ? old.offsets : copied.offsets
    for (const [index, offset] of offsets.entries()) expect(offset ?? 0).toBeLessThanOrEqual(own[index] ?? 0)
    expect(others(dir).sort()).toEqual(others(old.dir).sort())
    if (!isOld) expect(tree(join(folder, 't-0', 'displaced'))).toEqual(old.log)
    return isOld ? 'old' : 'copied'
  }
  // A killed run cannot remove the lock file that it made.
  const expectEnd = (end: typeof old) => expect({ ...contents(target), '.lock': undefined }).toEqual(end.dir)
  const runs = { copy: () => copyLogs(request), undo: () => undoCopy(folder) }
  return { disks, old, copied, runs, expectStartable, expectEnd }
}

describe.runIf(isLinux).each(['copy', 'undo'] as const)('an interrupted %s', (kind) => {
  // The copy raises the log start and the undo lowers it.
  it('leaves one whole log at each kill, and any later run cleans up', async () => {
    const { disks, old, copied, runs, expectStartable, expectEnd } = await incident()
    restore(disks, kind === 'copy' ? old.all : copied.all)
    const states = await statesOf(disks, runs[kind])
    expect(states.length).toBeGreaterThan(30)
    const inPlace = new Set<string>()
    for (const state of states) {
      restore(disks, state)
      inPlace.add(expectStartable())
      expect(outcomes(await runs.copy())).toEqual(['copied'])
      expectEnd(copied)
      await runs.undo()
      expectEnd(old)
      if (state['kept/copy.json'] === undefined) continue
      restore(disks, state)
      await runs.undo()
      expectEnd(old)
      restore(disks, state)
      expect(outcomes(await copyLogs({ ...disks.request, folder: join(disks.root, 'new') }))).toEqual(['copied'])
      expectEnd(copied)
    }
    expect(inPlace.size).toBe(2)
  })

  it('reports which log is in place when any one call fails, and a second run finishes', async () => {
    const { disks, old, copied, runs, expectStartable, expectEnd } = await incident()
    const [start, end] = kind === 'copy' ? [old, copied] : [copied, old]
    const reported = new Set<string>()
    for (let failing = 0, calls = 1; failing <= calls; failing += 1) {
      restore(disks, start.all)
      calls = 0
      const fail = (call: string) => {
        if (calls++ === failing) throw Object.assign(new Error(`EIO: ${call}`), { code: 'EIO' })
      }
      const outcome = await hooked<string | undefined>(fail, () =>
        runs[kind]().then(
          ({ partitions }) => partitions[0]?.outcome,
          (error: Error) => error.name,
        ),
      )
      reported.add(String(outcome))
      expectStartable()
      if (outcome !== 'unfinished') {
        const { log, offsets } = outcome === 'refused' || outcome === 'RefusedError' ? start : end
        expect([tree(join(disks.target, 't-0')), offsetsOf(disks.target)]).toEqual([log, offsets])
      }
      await runs[kind]()
      expectEnd(end)
    }
    expect(reported).toEqual(
      new Set(['RefusedError', 'refused', 'unfinished', kind === 'copy' ? 'copied' : 'restored']),
    )
  })
})

it.runIf(isLinux)('a file system that cannot exchange folders is refused, with nothing changed', async () => {
  const { root, request } = await writeDisks()
  const before = tree(root)
  const unsupported = (call: string) => {
    if (call === 'exchange') throw Object.assign(new Error(call), { code: 'EINVAL' })
  }
  await expect(hooked(unsupported, () => copyLogs(request))).rejects.toThrow(/cannot exchange two folders atomically/)
  expect(tree(root)).toEqual(before)
})
