import { expect, it } from 'vitest'
import { levelCell, sparkline } from '../../../src/console/components/levels.js'
import { lookFor } from '../../../src/console/components/look.js'
import { offlineOver, withOffline } from '../../../src/console/model/offline-history.js'
import { offlineLines } from '../../../src/console/screens/activity/activity-screen.js'
import { plainText } from '../../../src/views/layout/line.js'

// Pictures: each says what its numbers say, in ASCII, and in words where it is spoken.

const look = (screenReader = false) =>
  lookFor({ colours: false, attributes: false, unicode: false, addressable: true, screenReader })
const at = (seconds: number) => new Date(2026, 0, 1, 3, 0, seconds)

it('a cell is full only where nothing is missing, and blank only where there is nothing', () => {
  const cells = [0, 0.001, 0.5, 0.999, 1].map((share) => levelCell(share, look().glyphs))
  expect(cells).toEqual([' ', '.', '+', '%', '#'])
  expect(sparkline([0, 0], look().glyphs)).toBe('  ')
})

it('the number of offline partitions is kept where it changed, and drawn with the most of each part of the time', () => {
  const seen = [0, 0, 8, 8, 4, 0].reduce<ReturnType<typeof withOffline>>(
    (history, offline, index) => withOffline(history, at(index), offline),
    [],
  )
  expect(seen.map(({ offline }) => offline)).toEqual([0, 8, 4, 0])
  expect(offlineOver(seen, at(10), 10)).toEqual([0, 0, 8, 8, 4, 0, 0, 0, 0, 0])
  const data = { offlineHistory: seen, now: at(10) }
  const [line = ''] = offlineLines(data, 80, look()).map(plainText)
  expect(line).toMatch(/^Offline partitions: 0 now, 8 at most \(03:00\) {2}03:00 \[ +#+\++ +\] now$/)
  expect(line).toHaveLength(80)
  expect(offlineLines(data, 80, look(true)).map(plainText)).toEqual(['Offline partitions: 0 now, 8 at most (03:00)'])
  expect(offlineLines({ offlineHistory: seen.slice(0, 1), now: at(1) }, 80, look())).toEqual([])
})
