import { expect, it } from 'vitest'
import type { Notice } from '../../../../src/recovery/watch/notices.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

const at = new Date('2026-01-01T03:07:00Z')
const partitions = [1, 2, 3, 4].map((partition) => ({ topic: 'a-long-name'.repeat(9), partition }))
const broker = 2_147_483_647
const data = await dataOf(loadNamedScenario('save-first'))

it.each<[Notice, string]>([
  [
    { at, kind: 'leadersCameBack', partitions, leader: 5, byItself: true },
    'Online again, elected by Kafka, on broker 5',
  ],
  [{ at, kind: 'leadersCameBack', partitions, leader: broker, byItself: false }, 'Online again, elected here'],
  [{ at, kind: 'wentOffline', partitions }, 'Went OFFLINE'],
  [{ at, kind: 'vanished', partitions }, 'Deleted, or no longer visible'],
  [{ at, kind: 'alarmCameTrue', partitions, broker, whole: [], text: '' }, `TOO LATE: broker ${broker} leads`],
  [{ at, kind: 'logDir', broker, path: '/data'.repeat(40), now: 'failed' }, 'Log directory FAILED'],
])('a row says what happened on the narrowest screen, however long the names: %#', (notice, event) => {
  const drawn = new DrawnConsole({ ...data, notices: [notice] }, { columns: 60, rows: 20 }, 'activity').drawn()
  expect(drawn).toMatch(new RegExp(`> +\\d\\d:\\d\\d:\\d\\d {2}${event}`))
})

it('says that nothing has been sent only until a command has run on a host', () => {
  const shown = (ran: typeof data.ran) =>
    new DrawnConsole({ ...data, ran }, { columns: 80, rows: 24 }, 'activity').frame().text
  expect(shown([])).toContain('Nothing has been sent.')
  const after = shown([{ at, text: 'Stop broker 1. The command ended with exit 0.' }])
  expect(after).toContain('RAN: Stop broker 1.')
  expect(after).not.toContain('Nothing has been sent')
})

it.each([
  [null, 'The alarm about a contradicted declaration has cleared.'],
  [2, 'The alarm about broker 2 has cleared (a contradicted declaration).'],
])('names the alarm that has cleared (broker %s)', (broker, sentence) => {
  const notices: Notice[] = [{ at, kind: 'alarmEnded', code: 'declarationContradicted', broker, text: '' }]
  expect(new DrawnConsole({ ...data, notices }, { columns: 120, rows: 24 }, 'activity').drawn()).toContain(sentence)
})
