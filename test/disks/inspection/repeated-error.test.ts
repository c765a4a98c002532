import { expect, test } from 'vitest'
import { electionComplaintIn, repeatedErrorIn } from '../../../src/disks/inspection/repeated-error.js'

const logOf = (...lines: string[]) => lines.map((line) => `[2026-01-01 00:00:00,000] ${line} (kafka.Thing)\n`).join('')
const RECURRING = ['ERROR Widget 17 is stuck', 'ERROR Something else', 'ERROR Widget 18 is stuck']

test('an unknown error is quoted if it recurs with other numbers', () => {
  expect(repeatedErrorIn(logOf(...RECURRING), new Set())).toContain('Widget 18 is stuck')
})

test('an error that names the partition comes first, and a longer name is another partition', () => {
  const log = logOf('ERROR Bad batch in orders-1', 'ERROR No room for orders-10', ...RECURRING)
  expect(repeatedErrorIn(log, new Set(['orders-1']))).toContain('Bad batch in orders-1')
})

test.each([
  ['occurred once', ['ERROR Widget 17 is stuck']],
  ['has stopped recurring', [...RECURRING, ...Array(200).fill('INFO Rolled a segment')]],
  ['holds a secret', Array(2).fill('ERROR Login failed with password="hunter2"')],
])('an error that %s is not quoted', (_, lines) => {
  expect(repeatedErrorIn(logOf(...lines), new Set())).toBeNull()
})

const entry = (level: string, text: string): string => `[2026-01-05 10:00:00,000] ${level} ${text}\n`
const REFUSED = entry('WARN', '[RaftManager id=1] Connection to node 2 (/10.0.0.2:9093) could not be established.')
const BARE = entry('ERROR', '[RaftManager id=1] Unexpected error UNKNOWN_SERVER_ERROR in VOTE response')
const THROWN = `${entry('ERROR', 'Unexpected error handling request RequestHeader(apiKey=VOTE)')}org.example.NovelException: not ready\n`

test("a voter's repeated exception goes before a more frequent error code, a warning and its last symptom", () => {
  const log = REFUSED.repeat(90) + BARE.repeat(50) + THROWN.repeat(10) + entry('ERROR', 'Unable to register')
  expect(electionComplaintIn(log)).toEqual({ quote: expect.stringContaining('NovelException'), isError: true })
  expect(electionComplaintIn(REFUSED.repeat(10) + BARE)).toEqual({
    quote: expect.stringContaining('10.0.0.2'),
    isError: false,
  })
})

test.each(['[ControllerServer id=1] Starting controller', 'Completed transition to FollowerState(epoch=4)'])(
  'errors before "%s" are no complaint',
  (line) => expect(electionComplaintIn(BARE.repeat(50) + entry('INFO', line))).toBeNull(),
)
