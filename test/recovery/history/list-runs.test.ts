import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { describe, expect, it } from 'vitest'
import { disksLeftUnread } from '../../../src/incident/detectors/unread-disks.js'
import { packageVersion } from '../../../src/lib/files/package-version.js'
import { keepRun } from '../../../src/recovery/history/kept-run.js'
import { earlierRuns, findRun, readRun } from '../../../src/recovery/history/list-runs.js'
import { documentMarkdown } from '../../../src/views/render.js'
import { keptReportView } from '../../../src/views/report.js'
import { elected, reportsFolder, SAVED } from './elected.js'

const folder = reportsFolder()

const markdown = (...given: Parameters<typeof keptReportView>) => documentMarkdown(keptReportView(...given)).join('\n')

async function kept(name: string, planId: string, endedAt: string): Promise<string> {
  const ended = await elected()
  const saved = await keepRun(folder.path(name), {
    ...ended,
    plan: { ...ended.plan, planId },
    endedAt: new Date(endedAt),
  })
  if ('problem' in saved) throw new Error(saved.problem)
  return saved.path
}

describe('the report of an election', () => {
  it('is read back with who, where, when, the phases, the evidence and what was saved', async () => {
    const ended = await elected()
    const read = await readRun(await kept('whole', 'plan', '2026-12-17T02:00:00.000Z'))
    expect(read).toMatchObject({
      by: {
        user: process.env.SUDO_USER ?? userInfo().username,
        host: expect.stringMatching(/./),
        version: packageVersion(),
      },
      clusterName: 'prod',
      endedAt: new Date('2026-12-17T02:00:00.000Z'),
      salvage: SAVED,
    })
    expect(read.report).toEqual(ended.report)
    expect(read.report.phases?.map(({ phase }) => phase)).toContain('elect')
    expect(read.plan.partitions[0]?.evidence).toEqual(ended.plan.partitions[0]?.evidence)
  })

  it('says why each leader was chosen, what each log held, and what was lost and saved', async () => {
    const run = await readRun(await kept('parts', 'plan', '2026-12-17T02:00:00.000Z'))
    const text = markdown(run, [])
    expect(text).toContain('| t-0 | elected | 3 | 0 + ? | 18 |\n| t-1 | skipped | - | - | - |')
    expect(text).toContain('t-1: skipped: no replica can be elected')
    expect(text).toContain('t-0: leader: Rank: 3 before 2: its log goes further, in the same epoch.')
    expect(text).toContain('| t-0 | 1 | ? | ? | ? | ELR | not read: ')
    expect(text).toContain(
      '| t-0 | 2 | 0 | 90 | 4 | - | loses 0 offsets |\n| t-0 | 3 | 0 | 100 | 4 | - | designated leader |',
    )
    expect(text).toContain('| t-1 | 1 | ? | ? | ? | ELR | not read: ')
  })
})

it('gives neither a loss nor a reason for a leader that was there before the election', async () => {
  const run = await elected((cluster) => cluster.brokerUp(1))
  const text = markdown({ ...run, by: null, endedAt: new Date(0) }, [])
  expect(text).toContain('| t-0 | already had a leader | 1 | - | 18 |\n| t-1 | already had a leader | 1 | - | - |')
  expect(text).not.toMatch(/designated|loses|Why these leaders/)
})

it('explains ?, and names the disks to save and the commands for what was saved', async () => {
  const run = { ...(await elected()), by: null, endedAt: new Date(0) }
  const text = markdown(
    run,
    disksLeftUnread(run.plan.partitions, '/reports/r.json', () => false),
  )
  expect(text).toContain('| Unknown | 1 partition may have lost more (?): the log on broker 1 was not read |')
  expect(text).toContain(
    'Before broker 1 starts again, mount its disk and save what only it holds: starting deletes it.',
  )
  expect(text.match(/(?<=^ {4}kafka-recovery ).*/gm)).toEqual([
    'salvage take --log-dir MOUNTED_DIR --report /reports/r.json --output NEW_DIR',
    'salvage show /saved',
    'salvage produce /saved --bootstrap-server SERVERS',
  ])
})

describe('the list of earlier elections', () => {
  it('is newest first; older reports are read, and damaged files named beside the rest', async () => {
    const old = await kept('list', 'aaaaaaaa-1', '2026-12-15T02:00:00.000Z')
    await kept('list', 'bbbbbbbb-1', '2026-12-17T02:00:00.000Z')
    const { by, clusterName, salvage, phases, ...before } = JSON.parse(readFileSync(old, 'utf8'))
    writeFileSync(old, JSON.stringify(before))
    const damaged = folder.path('list/report-2026-12-16T020000000Z-cccccccc.json')
    writeFileSync(damaged, readFileSync(old, 'utf8').slice(0, 500))
    const other = folder.path('list/report-other.json')
    writeFileSync(other, '{"outcome":[]}')
    writeFileSync(folder.path('list/notes.txt'), '')
    const found = await earlierRuns(folder.path('list'))
    expect(found.runs).toMatchObject([
      { planId: 'bbbbbbbb-1', clusterName: 'prod', elected: 1, notElected: 1, saved: 18 },
      { planId: 'aaaaaaaa-1', clusterName: null, by: null, elected: 1, notElected: 1, saved: null },
    ])
    expect(found.damaged.map(({ path }) => path).sort()).toEqual([damaged, other])
    for (const { path, problem } of found.damaged) expect(problem).toMatch(new RegExp(`^${path}: .+$`))
  })

  it('is empty where no election was made', async () => {
    expect(await earlierRuns(folder.path('none'))).toEqual({ runs: [], damaged: [] })
    await expect(findRun(folder.path('none'), 'last')).rejects.toThrow('no election has kept a report')
  })

  it('an election is found by `last` and by a part of its name that no other has', async () => {
    mkdirSync(folder.path('find'))
    const first = await kept('find', 'aaaaaaaa-1', '2026-12-15T02:00:00.000Z')
    const last = await kept('find', 'abababab-1', '2026-12-17T02:00:00.000Z')
    expect(await findRun(folder.path('find'), 'last')).toBe(last)
    expect(await findRun(folder.path('find'), 'aaaaaaaa')).toBe(first)
    await expect(findRun(folder.path('find'), '2026-12')).rejects.toThrow('2026-12: is part of 2 ids')
    await expect(findRun(folder.path('find'), '../../etc')).rejects.toThrow('no such election')
  })
})
