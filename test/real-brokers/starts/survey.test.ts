import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { describeCase } from './cases.js'
import { inMemory, OPTIONS } from './environment.js'
import { namedCasesOf } from './named-cases.js'
import { type Line, lineOf, totalsText, violationsText } from './report.js'
import { SETUPS, type Setup } from './setups.js'
import { Trial } from './trial.js'

// A survey runs as many cases as it is asked for, and goes on after violations. README.md explains the variables.

const { STARTS_OUT: out = '', STARTS_SETUPS = '', STARTS_SEEDS = 'named,1-60', STARTS_AGAIN } = process.env
const DAY_MS = 86_400_000

/** The failed cases of an earlier survey. Null: none is named. */
const failedBefore =
  STARTS_AGAIN === undefined
    ? null
    : readFileSync(join(STARTS_AGAIN, 'cases.jsonl'), 'utf8')
        .split('\n')
        .flatMap((text): Line[] => (text === '' ? [] : [JSON.parse(text)]))
        .filter(({ violations }) => violations.length > 0)

function seedsOf(setup: Setup): string[] {
  if (failedBefore !== null)
    return [...new Set(failedBefore.filter((line) => line.setup === setup.name).map(({ seed }) => seed))]
  return STARTS_SEEDS.split(',').flatMap((word) => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(word) ?? []
    if (first === undefined) return namedCasesOf(setup).filter((name) => word === 'named' || name.startsWith(word))
    return Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => String(Number(first) + index))
  })
}

async function surveyed(trial: Trial, setup: Setup, seed: string): Promise<Line> {
  const [one, began] = [trial.caseOf(seed), Date.now()]
  const seconds = () => (Date.now() - began) / 1000
  const line = await trial.run(one).then(
    (result) => lineOf(result, seconds()),
    (error): Line => {
      const violations = [{ code: 'harness', text: String(error) }] as const
      return { setup: setup.name, seed, description: describeCase(one), violations, seconds: seconds() }
    },
  )
  appendFileSync(join(out, 'cases.jsonl'), `${JSON.stringify(line)}\n`)
  if (line.violations.length > 0) {
    appendFileSync(join(out, 'violations.txt'), `${violationsText(line)}\n`)
    trial.keep(one, join(out, 'disks', `${setup.name}-${seed}`))
  }
  return line
}

describe.skipIf(out === '')('a survey of damaged disks finds no violation', () => {
  const lines: Line[] = []
  afterAll(() => console.log(totalsText(lines)))

  for (const setup of SETUPS.filter(({ name }) => new RegExp(STARTS_SETUPS).test(name))) {
    const seeds = seedsOf(setup)
    test.skipIf(seeds.length === 0)(setup.name, { timeout: DAY_MS }, async () => {
      mkdirSync(out, { recursive: true })
      const trial = await inMemory(() => Trial.open(setup, OPTIONS))
      try {
        for (const seed of seeds) {
          lines.push(await surveyed(trial, setup, seed))
          writeFileSync(join(out, 'totals.txt'), `${totalsText(lines)}\n`)
        }
      } finally {
        await trial.close()
      }
      const failed = lines.filter((line) => line.setup === setup.name && line.violations.length > 0)
      expect(failed.map(({ seed }) => seed).join()).toBe('')
    })
  }
})
