import { expect, it } from 'vitest'
import { electionRefusal } from '../../../src/assessment/plan/election-refusal.js'
import { describeUnfinished, type FoundJournal } from '../../../src/election/journal/found.js'
import type { ReadProblem } from '../../../src/kafka/cluster/snapshot.js'

// What forbids every election of a cluster, and what does not. With real brokers: test/real-brokers/permissions.

const problem = (code: ReadProblem['code']): ReadProblem => ({ code, broker: null, text: `a ${code}` })
const all = { method: 'reorder', mayElect: true } as const
const asked = { readOnly: false, method: 'auto', unfinished: null } as const
const journal: FoundJournal = { name: 'a', path: '/a', contents: null, problem: 'EACCES', holder: 'unknown' }

it.each([
  ['nothing', [], all, asked, null],
  ['rights that were not told', [], { ...all, mayElect: null }, asked, null],
  ['problems of reading', [problem('permission'), problem('hiddenTopics'), problem('brokerDown')], all, asked, null],
  ['a right that is missing', [], { ...all, mayElect: false }, asked, 'notAllowed'],
  ['reading alone', [], { ...all, mayElect: false }, { ...asked, readOnly: true }, 'readOnly'],
  ['unknown brokers', [], { ...all, method: null }, asked, 'methodNotNamed'],
  ['ZooKeeper mode, the method named', [], { ...all, method: null }, { ...asked, method: 'reorder' }, null],
  ['an unfinished journal', [], all, { ...asked, unfinished: describeUnfinished(journal) }, 'unfinishedJournal'],
  ['no quorum', [problem('noQuorum')], all, asked, 'noQuorum'],
] as const)('%s', (_name, problems, capabilities, options, reason) => {
  const refusal = electionRefusal({ problems }, capabilities, options)
  expect(refusal?.reason ?? null).toBe(reason)
  expect(refusal?.text ?? '').not.toContain('\n')
})
