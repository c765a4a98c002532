import { expect, it } from 'vitest'
import { alarmsSentence } from '../../../../src/console/screens/listing/counts.js'
import { held, settled, WatchedNight } from '../../../recovery/watch/watched-night.js'
import { watchedUntil } from '../../steps-on.js'

it('says that there is no alarm only with what was not checked, and never before the logs are read', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 4: 'up', 8: 'down', 9: 'fenced' })
    .add('a', 0, { 2: 5, 9: 5, 8: 5 })
    .add('a', 1, { 2: 5, 1: 5, 4: undefined as never }, { offlineReplicas: [1] })
  const reading = held()
  night.hold = reading.promise
  const live = night.watch()
  night.show()
  await settled()
  expect(alarmsSentence(live.current().outage!)).toBe(
    'Alarms are not known yet. The logs of 2 partitions are still being read.',
  )
  reading.release()
  const { outage } = await watchedUntil(live)
  expect(alarmsSentence(outage!)).toBe(
    'There is no alarm. Not checked: brokers 8 and 9, one disk of broker 1. The answer of broker 4 was late or refused.',
  )
  await live.stop()
})
