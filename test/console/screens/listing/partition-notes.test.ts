import { describe, expect, it } from 'vitest'
import { codeWords } from '../../../../src/assessment/plan/code-words.js'
import { electionNotes } from '../../../../src/console/screens/listing/partition-notes.js'
import { codeExplanation } from '../../../../src/console/screens/plan/draft/group-words.js'
import { planRows, rowDetails } from '../../../../src/console/screens/plan/plan-rows.js'
import { ACCEPTABLE_CODES } from '../../../../src/kafka/replication/planning-context.js'
import { electionOf } from '../../../../src/recovery/watch/selection-plan.js'
import { WatchedNight } from '../../../recovery/watch/watched-night.js'
import { notesOf } from '../../../views/partition-cells.js'
import { NightConsole } from '../../app/night-console.js'

// Whatever needs a decision has its explanation and its next step, in the words of the view that it is reported in, and in none of the command line's.

const KEY = { list: /\(enter, c\)/, compare: /\(c\)/, plan: /\(o\).*Compare \(c\)/ } as const

describe('what is left to the operator', () => {
  it.each(
    ACCEPTABLE_CODES.flatMap((code) => (['list', 'compare', 'plan'] as const).map((where) => [code, where] as const)),
  )('%s has its way on in a %s, with its keys', (code, where) => {
    const { what, next } = codeExplanation(code, where)
    expect(what).toMatch(/\.$/)
    expect(next).toMatch(KEY[where])
  })

  it('is told so for every kind that a night can have', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'up', 9: 'down' })
      .add('contested', 0, { 1: 100, 2: 90 })
      .add('none', 0, { 9: 10 })
      .add('blocked', 0, { 1: 0, 2: 50 }, { isr: [1] })
      .add('empty', 0, { 1: 0, 9: 50 })
      .add('unread', 0, { 1: 50, 2: undefined as never })
    const console = new NightConsole(night)
    await console.read()
    await console.press('o')
    await console.press('P')
    if (console.wanted !== null) await console.press(`${console.wanted}\r`)
    const { data } = console
    const codes = new Set<string>()
    for (const partition of data.outage!.partitions) {
      const decided = electionOf(partition, undefined, data.outage!)
      if (decided === null || 'designatedLeader' in decided) continue
      codes.add(decided.code)
      if (partition.stepKind === 'stop') {
        expect(notesOf(partition, data)).toContain(`Stop broker ${decided.blockedBy}.`)
        continue
      }
      for (const where of ['list', 'compare'] as const) {
        const said = electionNotes(partition, data, where).join(' ')
        expect(said).toMatch(new RegExp(`(^|\\. )${codeWords(decided.code)}: `, 'i'))
        expect(said).toMatch(/Next|wait|Stop|stop|Start|Fix|Look|Compare|start/)
        expect(said).not.toContain('--')
      }
    }
    expect([...codes].sort()).toEqual(['blocked', 'empty', 'noCandidate', 'unread'])
    const { plan } = data
    const rows = planRows(plan!.now!, [])
    for (const row of rows) {
      if (row.kind !== 'left') continue
      const text = JSON.stringify(rowDetails(row))
      expect(text).toContain(codeWords(row.skipped.code))
      expect(text).not.toContain('--accept')
      if (row.overrulable) expect(text).toMatch(KEY.plan)
    }
    await console.close()
  })
})

describe('a leader chosen by hand', () => {
  it('has its own loss in what is said of the partition, and not that of the best by rank', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up' })
      .add('orders', 0, { 1: 100, 2: 100 })
      .add('orders', 1, { 1: 100, 2: 80 })
    const console = new NightConsole(night)
    await console.read()
    for (const key of ['orders-1', '2']) {
      await console.press('g')
      while (console.list.cursor !== key) await console.press('j')
      if (console.screen === 'partitions') await console.press('\r')
    }
    await console.press('c')
    const partition = console.data.outage!.partitions.find((one) => one.partition === 1)!
    const said = notesOf(partition, console.data)
    expect(said).toContain('Chosen by hand: broker 2')
    expect(said).toContain('20 offsets are truncated on broker 1')
    await console.close()
  })
})
