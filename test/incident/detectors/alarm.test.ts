import { expect, test } from 'vitest'
import { type AlarmCode, alarmSubject } from '../../../src/incident/detectors/alarm.js'

test('an alarm about a broker is named after it', () => {
  expect(alarmSubject({ code: 'emptyLogLeads', broker: 6 })).toBe('broker 6')
})

test('alarms about the whole cluster are told apart: only a lost quorum is called one', () => {
  const codes: readonly AlarmCode[] = ['noQuorum', 'memoryFails', 'wiped', 'uncleanElection']
  const subjects = codes.map((code) => alarmSubject({ code, broker: null }))
  expect(new Set(subjects).size).toBe(codes.length)
  expect(subjects.filter((subject) => subject.includes('quorum'))).toEqual(['no quorum'])
})
