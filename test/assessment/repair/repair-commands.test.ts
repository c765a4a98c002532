import { describe, expect, test } from 'vitest'
import { fillCommand } from '../../../src/assessment/repair/repair-commands.js'

describe('a command of the profile', () => {
  const place = { broker: 3, host: 'kafka-3.example', logDir: '/data/b' }
  const stop = ['ssh', '{host}', 'stop-kafka', '{broker}', '{logDir}']

  test('is filled word by word; what a remote shell would act on is refused', () => {
    expect(fillCommand({ stop }, 'stop', place)).toEqual({
      kind: 'command',
      argv: ['ssh', 'kafka-3.example', 'stop-kafka', '3', '/data/b'],
    })
    expect(fillCommand({ stop }, 'start', place)).toEqual({ kind: 'none' })
    expect(fillCommand(null, 'stop', place)).toEqual({ kind: 'none' })
    expect(fillCommand({ stop }, 'stop', { ...place, host: null }).kind).toBe('impossible')
    for (const logDir of ['/data/$(reboot)', '/data/b; rm -rf /', '/data/a b', "/data/'", '-rf']) {
      expect(fillCommand({ stop }, 'stop', { ...place, logDir }).kind).toBe('impossible')
    }
    for (const host of ['-oProxyCommand=reboot', 'a;b']) {
      expect(fillCommand({ stop }, 'stop', { ...place, host }).kind).toBe('impossible')
    }
  })

  test('a placeholder is filled once: what was filled in is not looked at again', () => {
    expect(fillCommand({ stop: ['x', '{logDir}'] }, 'stop', { ...place, logDir: '/data/b' })).toMatchObject({
      argv: ['x', '/data/b'],
    })
  })
})
