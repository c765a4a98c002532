import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { ownFolder } from '../cli/harness.js'
import { affectedBy, pathsChangedSince } from './changed.js'
import { CROSSING_TESTS, foldersOf } from './folders.js'
import { durationOf, GATE_FILES, isInGate, partsOf } from './parts.js'
import { DEFAULT_SECONDS, readSeconds } from './seconds.js'
import { keyOf, listTestFiles, reusesCluster, type TestFile } from './test-files.js'

const folder = ownFolder()
const run = (...args: string[]) => execa('bash', ['.ci/run', ...args], { reject: false, lines: true })
const onDisk = readdirSync('test', { recursive: true })
  .map((path) => `test/${path}`)
  .filter((path) => /\.test\.\w+$/.test(path))

let files: TestFile[]
let parts: Map<string, TestFile[]>
beforeAll(async () => {
  files = await listTestFiles()
  parts = partsOf(files, readSeconds())
})

describe('the gate and the parts', () => {
  it('run each test file once, and again only with more random cases', () => {
    const planned = [...parts.values()].flat()
    const repeats = Map.groupBy(planned, ({ project }) => project === 'long-properties')
    expect(
      repeats
        .get(false)
        ?.map(({ path }) => path)
        .sort(),
    ).toEqual(onDisk.toSorted())
    expect(repeats.get(true)?.map(keyOf).sort()).toEqual(
      files.filter(({ project }) => project === 'long-properties').map(keyOf),
    )
    expect(onDisk).toEqual(expect.arrayContaining(GATE_FILES))
  })

  it('are all known to .ci/run, and all but the guest run in the workflow', async () => {
    const { stdout: known } = await run('list', 'full')
    expect([...known.filter((name) => /^(gate|tests-)/.test(name)), 'guest']).toEqual([...parts.keys()])
    const nightly = /'(\["gate",[^']+)'/.exec(readFileSync('.github/workflows/check.yml', 'utf8'))![1]!
    expect(JSON.parse(nightly)).toEqual(known.filter((name) => !name.startsWith('guest-')))
    const withoutSupervisor = parts
      .get('guest')!
      .map(({ path }) => path)
      .filter((path) => !known.includes(`guest-${path.split(/[/-]/)[2]}`))
    expect(withoutSupervisor).toEqual(['test/guest/recover.test.ts'])
    expect((await run('list')).stdout).toEqual(parts.get('gate')!.map(keyOf))
  })

  it('are balanced for any times, whatever the order of the files', async () => {
    const longest = 600
    const single = files.filter((file) => !isInGate(file) && /^(long|kafka)/.test(file.project) && !reusesCluster(file))
    const times = fc.record(Object.fromEntries(single.map((file) => [keyOf(file), fc.nat(longest)])))
    const property = fc.property(times, (seconds) => {
      const divided = partsOf(single, seconds)
      const durations = [...divided]
        .filter(([name]) => name.startsWith('tests-'))
        .map(([, part]) => durationOf(part, seconds))
      expect(Math.max(...durations) - Math.min(...durations)).toBeLessThanOrEqual(longest)
      expect(partsOf(single.toReversed(), seconds)).toEqual(divided)
    })
    await fc.assert(property, { numRuns: 10, endOnFailure: true })
  })

  it('keep the files together that share a cluster or the packages', () => {
    const outside = [...parts.values()].filter((part) => !part.some(isInGate))
    expect(outside.filter((part) => part.some(reusesCluster))).toHaveLength(1)
    expect(outside.filter((part) => part.some(({ project }) => project === 'system'))).toHaveLength(1)
  })

  it('count an unmeasured file as CONTRIBUTING.md says', () => {
    expect(durationOf([files.find(({ project }) => project === 'kafka')!], {})).toBe(DEFAULT_SECONDS)
    expect(readFileSync('CONTRIBUTING.md', 'utf8')).toContain(`counts as ${DEFAULT_SECONDS} s`)
  })
})

describe('the tests of a change', () => {
  const selectedBy = (...changed: string[]) => affectedBy(changed, files).map(({ path }) => path)

  it('can be any file outside the gate: each belongs to a folder in test/ci/folders.ts', () => {
    expect(files.filter((file) => !isInGate(file) && foldersOf(file.path).length === 0).map(keyOf)).toEqual([])
  })

  it('are listed without stale entries, and for every folder of src/', () => {
    const entries = Object.values(CROSSING_TESTS).flat()
    expect(entries.filter((entry) => !onDisk.some((path) => path.startsWith(`test/${entry}`)))).toEqual([])
    expect(Object.keys(CROSSING_TESTS).filter((path) => !existsSync(path))).toEqual([])
    expect(readdirSync('src').filter((name) => selectedBy(`src/${name}/any.ts`).length === 0)).toEqual([])
  })

  it("are the folder's mirror and its crossing tests, without those of the gate", () => {
    const selected = selectedBy('src/disks/remedy/any.ts', 'src/election/any.ts')
    expect(selected).toContain('test/disks/copy/copy-logs.long.test.ts')
    expect(selected).toContain('test/real-brokers/inspect.test.ts')
    expect(selected.filter((path) => GATE_FILES.includes(path) || path.includes('logins/'))).toEqual([])
    expect(selectedBy('CHANGELOG.md')).toEqual([])
  })

  it('include a changed test, and the users of a changed helper or script', () => {
    const test = 'test/terminal/tmux.long.test.ts'
    expect(selectedBy(test, 'test/real-brokers/harness/priority.ts', 'test/safety/crash/power.mjs')).toEqual(
      expect.arrayContaining([test, 'test/real-brokers/inspect.test.ts', 'test/safety/crash/disk.long.test.ts']),
    )
  })

  it('come from committed, moved, uncommitted and untracked files', async () => {
    const cwd = folder.path('repository')
    mkdirSync(cwd)
    const git = (...args: string[]) =>
      execa('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...args], { cwd })
    for (const name of ['same', 'old', 'edited']) writeFileSync(join(cwd, name), name)
    await git('init')
    await git('add', '.')
    await git('commit', '-m', 'First')
    await git('mv', 'old', 'moved')
    await git('commit', '-m', 'Second')
    for (const name of ['edited', 'new é']) writeFileSync(join(cwd, name), 'changed')
    expect(await pathsChangedSince('HEAD~', cwd)).toEqual(['edited', 'moved', 'old', 'new é'])
    await expect(pathsChangedSince('--all', cwd)).rejects.toThrow("no commit '--all'")
  })
})

it('a killed run keeps the times of the files that passed, with their preparation', async () => {
  const cwd = folder.path('run')
  mkdirSync(cwd)
  // Vitest begins with the largest file.
  const tests = {
    fails: "it('fails', () => expect(1).toBe(2))".padEnd(400),
    passes: "beforeAll(() => new Promise((done) => setTimeout(done, 1100))); it('passes', () => {})".padEnd(200),
    killed: "it('is killed', () => [process.ppid, process.pid].forEach((pid) => process.kill(pid, 'SIGKILL')))",
  }
  for (const [name, source] of Object.entries(tests)) writeFileSync(join(cwd, `${name}.test.js`), source)
  const report = join(cwd, 'seconds.json')
  writeFileSync(report, JSON.stringify({ ' killed.test.js': 7, ' deleted.test.js': 8 }))
  const args = ['run', '--globals', '--no-file-parallelism', `--reporter=${resolve('test/ci/seconds-reporter.ts')}`]
  const options = { cwd, env: { SECONDS_REPORT: report }, reject: false }
  const { signal, stderr } = await execa(resolve('node_modules/.bin/vitest'), args, options)
  expect(signal, stderr).toBe('SIGKILL')
  expect(readSeconds(report)).toEqual({
    ' killed.test.js': 7,
    ' passes.test.js': expect.toSatisfy((seconds) => seconds >= 2),
  })
})

it.each(['fast', 'full tests-0', 'changed', 'list changed no-such-commit', 'record package.json'])(
  '.ci/run %s is refused in one line',
  async (line) => {
    expect(await run(...line.split(' '))).toMatchObject({
      exitCode: 2,
      stderr: [expect.stringMatching(/^\.ci\/run: /)],
    })
  },
)
