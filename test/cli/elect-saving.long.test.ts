import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseReportFile } from '../../src/election/files/report-file.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { ACCEPT_LOSS, documentOf, ownFolder, type Ran, recovery, reportPathOf, simulators, unclean } from './harness.js'

const folder = ownFolder()
const simulated = simulators()

/** The words after the program of the last command that `next:` shows. */
function nextCommand({ stdout }: Ran): string[] {
  const line = stdout.split('\n').findLast((one) => one.startsWith('  node ')) ?? ''
  return line.trim().split(' ').slice(2)
}

/** Two partitions, whose election cuts 601 records of broker 1. */
async function night(name: string) {
  const { server } = await simulated(loadNamedScenario('save-first'))
  const file = folder.path(`${name}.json`)
  const planned = await recovery('plan', '--all-offline-partitions', '--output', file, ...ACCEPT_LOSS, ...server)
  return { server, file, planned }
}

describe('an election that cuts records', () => {
  test('the next command after plan and after a dry run has the options that were given', async () => {
    const { server, file, planned } = await night('next')
    const words = nextCommand(planned)
    expect(words.slice(0, 3)).toEqual(['elect', '--plan', file])
    expect(words).not.toContain('--no-salvage')

    const saved = folder.path('e9')
    const given = ['--salvage', saved, '--max-bytes-per-second', '0', '--time-limit-ms', '60000']
    const dryRun = await recovery('elect', '--plan', file, '--dry-run', ...given, ...ACCEPT_LOSS, ...server)
    const next = nextCommand(dryRun)
    for (const word of [...given, ...ACCEPT_LOSS]) expect(next).toContain(word)
    const ran = await recovery(...next, '--yes', '--json')
    expect(documentOf(ran)).toMatchObject({ summary: { elected: 2 }, salvage: { folder: saved, saved: 601 } })
    expect(ran.stderr).toContain('601 offsets on broker 1 first')
    expect(ran.stderr).toContain(`The records will be saved in ${saved}`)
  })

  test('the next command after a dry run keeps --no-salvage', async () => {
    const { server, file } = await night('unsaved')
    const dryRun = await recovery('elect', '--plan', file, '--dry-run', '--no-salvage', ...ACCEPT_LOSS, ...server)
    expect(nextCommand(dryRun)).toContain('--no-salvage')
  })

  test('a file of designated leaders comes with the command that elects it', async () => {
    const { server } = await simulated(loadNamedScenario('save-first'))
    const file = folder.path('manual.json')
    const manual = ['--all-offline-partitions', '--manual-recovery-output-file', file, '--json', ...ACCEPT_LOSS]
    const ran = await unclean(...manual, ...server)
    expect(ran.stderr).toContain(`elect --plan ${file} --accept`)
    expect(documentOf(ran).outcome[0].error).toContain(`elect --plan ${file}`)
  })
})

describe('the report of an election', () => {
  test('is kept by every run that elected something, and named on stderr: a disk that turns up is compared with it', async () => {
    const first = await night('kept')
    const elect = ['elect', '--plan', first.file, '--yes', ...ACCEPT_LOSS, ...first.server]
    const elected = reportPathOf(await recovery(...elect))
    expect(parseReportFile(readFileSync(elected), elected).elected).toHaveLength(2)
    // The same again elects nothing.
    expect(reportPathOf(await recovery(...elect))).toBe('')
    const { server } = await simulated(loadNamedScenario('save-first'))
    const ran = await unclean('--all-offline-partitions', '--automated-recovery', '--json', ...ACCEPT_LOSS, ...server)
    expect(parseReportFile(readFileSync(reportPathOf(ran)), reportPathOf(ran)).elected).toHaveLength(2)

    const list = await recovery('history')
    expect(list.exit).toBe(0)
    expect(list.stdout.split('\n')[1]).toMatch(/ UTC +127\.0\.0\.1:\S+ +2\/2 +601 /)
    const shown = await recovery('history', 'show', 'last', '--markdown')
    expect(shown.stdout).toMatch(/^# Election of .*\n\n(.*\n)*\| Elected by \| \S+ on \S+/)
    expect(documentOf(await recovery('history', 'show', 'last', '--json'))).toMatchObject({ summary: { elected: 2 } })
  })

  test('that cannot be written is one warning, and the election counts', async () => {
    const { server, file } = await night('unwritable')
    const reports = join(folder.path('home'), 'reports')
    rmSync(reports, { recursive: true, force: true })
    writeFileSync(reports, 'no folder')
    onTestFinished(() => rmSync(reports))
    const ran = await recovery('elect', '--plan', file, '--yes', ...ACCEPT_LOSS, ...server)
    expect(ran.exit).toBe(0)
    expect(ran.stderr.match(/warning: the report could not be kept: .*/g)).toHaveLength(1)
  })
})
