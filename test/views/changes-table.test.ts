import { expect, it } from 'vitest'
import type { Change } from '../../src/disks/remedy/changes.js'
import { changesTable, undoWords } from '../../src/views/inspection.js'
import { plainText } from '../../src/views/lines.js'
import { documentText } from '../../src/views/render.js'

const DIR = '/var/lib/kafka/volumes/data-0/kafka-logs'
const owner = { uid: 1000, gid: 1000, mode: 0o644 }
const at = (path: string): string => `broker-1:${DIR}/${path}`

function rowsOf(width: number | null, ...table: Parameters<typeof changesTable>): string[] {
  const lines = documentText(changesTable(...table), { width, all: true })
  return lines.slice(1).map((line) => plainText(line).replace(/ +/g, ' '))
}

it.each([
  ['orders-12', '/orders-12/00000000000000000000.timeindex'],
  [`${'a-long-topic.'.repeat(8)}events-12`, 'events-12/'],
])('a path that is too long for the table keeps the partition of %s', (folder, kept) => {
  const changes: Change[] = [
    { kind: 'aside', path: at(`${folder}/00000000000000000000.timeindex`) },
    { kind: 'aside', path: at('recovery-point-offset-checkpoint') },
  ]
  const [row = ''] = rowsOf(64, changes)
  expect(row).toContain(kept)
  expect(row).toMatch(/timeindex$/)
  expect(row.length).toBeLessThanOrEqual(64)
})

it('the table of an undo says what the undo does', () => {
  const changes: Change[] = [
    { kind: 'write', path: at('meta.properties'), text: 'directory.id=x', owner },
    { kind: 'cut', path: at('a-0/0.log'), bytes: 10, owner },
    { kind: 'aside', path: at('lost+found') },
    { kind: 'rename', path: at('a-0.1f-stray'), to: at('a-0') },
    { kind: 'own', path: at('b-0'), owner, before: { uid: 0, gid: 0, mode: 0o700 } },
  ]
  expect(rowsOf(null, changes, undoWords)).toEqual([
    `move out ${DIR}/meta.properties`,
    `move out ${DIR}/a-0/0.log`,
    `move back ${DIR}/lost+found`,
    `rename ${DIR}/a-0 a-0.1f-stray`,
    `chown ${DIR}/b-0 0:0, mode 700`,
  ])
})
