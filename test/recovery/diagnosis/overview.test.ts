import { describe, expect, it } from 'vitest'
import { alarmsSentence, overviewOf } from '../../../src/recovery/diagnosis/overview.js'

const brokers = [
  { id: 1, host: 'kafka-1.eu', port: 9092, rack: null, state: 'up' as const, error: null },
  { id: 8, host: 'kafka-8.eu', port: 9092, rack: null, state: 'down' as const, error: null },
  { id: 9, host: null, port: null, rack: null, state: 'fenced' as const, error: null },
]
const INPUT = {
  snapshot: { clusterId: '4L6g3nSh', simulated: false, brokers, logDirs: null, partitions: { length: 9_412 } },
  reachability: { unserved: [], ledByUnreachable: [], notOnListener: [], viewIsOld: null },
  offlineByTopic: new Map([
    ['__consumer_offsets', 11],
    ['orders', 1_189],
  ]),
  isInternal: (topic: string) => topic.startsWith('__'),
  alarms: [],
  toBeRead: 0,
  notReadable: new Map([
    [9, 'away'],
    [8, 'away'],
  ] as const),
}

describe('the overview', () => {
  it('counts what is wrong', () => {
    const overview = overviewOf(INPUT)
    expect(overview).toMatchObject({
      brokers: { up: [1], down: [8], fenced: [9] },
      offline: 1_200,
      partitions: 9_412,
      offlineTopics: 2,
      internal: [{ topic: '__consumer_offsets', offline: 11 }],
      notReadable: [
        { broker: 8, why: 'away' },
        { broker: 9, why: 'away' },
      ],
    })
    expect(alarmsSentence(overview)).toBe('No alarms. Not checked: brokers 8 and 9.')
  })

  it('never says that there is no alarm while something is still to be read', () => {
    expect(alarmsSentence(overviewOf({ ...INPUT, toBeRead: 1_200, notReadable: new Map() }))).toBe(
      'No alarms. Still reading 1,200 partitions.',
    )
  })

  it('tells a broker that is away from one that lost a directory, or did not tell all', () => {
    const notReadable = new Map([
      [8, 'away'],
      [4, 'other'],
      [1, 'logDir'],
      [9, 'away'],
    ] as const)
    expect(alarmsSentence(overviewOf({ ...INPUT, notReadable }))).toBe(
      'No alarms. Not checked: brokers 8 and 9, one disk of broker 1. Late or refused: broker 4.',
    )
  })
})
