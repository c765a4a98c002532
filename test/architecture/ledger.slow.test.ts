import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'

const RAW_EVIDENCE =
  /^ {2}readonly (cut|saved|earlier|givenUp|writtenOff|produced|replayedElsewhere|leftWrong|leftOut|deleted|ofUnknownBranch|check|mayDiffer|isUnwritten)\b/gm

// Many types have fields of these names, so only the compiler can find the readers. It gets a copy in which they are renamed.
test('only src/incident reads the stored ranges from which the ledger is made', async () => {
  const copy = mkdtempSync(join(tmpdir(), 'ledger-owner-'))
  onTestFinished(() => rmSync(copy, { recursive: true }))
  for (const path of ['src', 'package.json', 'tsconfig.json', 'tsconfig.build.json'])
    cpSync(path, join(copy, path), { recursive: true })
  symlinkSync(resolve('node_modules'), join(copy, 'node_modules'))
  const record = join(copy, 'src/incident/state/progress.ts')
  const renamed = readFileSync(record, 'utf8').replace(/^export interface WatchedPartition .*?^\}/ms, (fields) =>
    fields.replace(RAW_EVIDENCE, '$&Renamed'),
  )
  writeFileSync(record, renamed)
  const args = ['-p', 'tsconfig.build.json', '--noCheck', 'false', '--noEmit', '--pretty', 'false']
  const { stdout } = await execa(resolve('node_modules/.bin/tsc'), args, { cwd: copy, reject: false })
  const readers = [...new Set(stdout.match(/^src\/[^(]+/gm))]
  expect(readers).toContain('src/incident/ledger/ledger.ts')
  expect(readers.filter((path) => !path.startsWith('src/incident/'))).toEqual([])
})
