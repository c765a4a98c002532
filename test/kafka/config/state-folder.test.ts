import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  defaultSalvageFolders,
  ensureFolder,
  inStateFolder,
  stateFolders,
} from '../../../src/kafka/config/state-folder.js'
import { temporaryFolder } from './command-configs.js'

afterEach(() => vi.unstubAllEnvs())

describe('state folder', () => {
  test('KAFKA_RECOVERY_HOME holds everything', () => {
    expect(stateFolders({ KAFKA_RECOVERY_HOME: '/srv/kr/' })).toEqual({
      journal: '/srv/kr/journal',
      reports: '/srv/kr/reports',
      salvages: '/srv/kr/salvages',
      profiles: '/srv/kr',
    })
    expect(() => stateFolders({ KAFKA_RECOVERY_HOME: 'here' })).toThrow(
      'KAFKA_RECOVERY_HOME: here: has to be an absolute',
    )
  })

  test.runIf(process.platform === 'linux')(
    'else the XDG folders: state for journal and reports, config for profiles',
    () => {
      const xdg = { XDG_STATE_HOME: '/xdg/state', XDG_CONFIG_HOME: '/xdg/config' }
      expect(stateFolders({ ...xdg, KAFKA_RECOVERY_HOME: '' })).toEqual({
        journal: '/xdg/state/kafka-recovery/journal',
        reports: '/xdg/state/kafka-recovery/reports',
        salvages: '/xdg/state/kafka-recovery/salvages',
        profiles: '/xdg/config/kafka-recovery',
      })
      expect(stateFolders({ XDG_STATE_HOME: 'relative', XDG_CONFIG_HOME: '' })).toEqual({
        journal: join(homedir(), '.local/state/kafka-recovery/journal'),
        reports: join(homedir(), '.local/state/kafka-recovery/reports'),
        salvages: join(homedir(), '.local/state/kafka-recovery/salvages'),
        profiles: join(homedir(), '.config/kafka-recovery'),
      })
    },
  )

  test.each([
    ['a new user', [], 'Application Support'],
    ['the state of an earlier release', ['Logs/kafka-recovery/seen'], 'Logs'],
    ['that state and a new save', ['Logs/kafka-recovery/seen', 'Application Support/kafka-recovery/salvages'], 'Logs'],
    [
      'an earlier release run later',
      ['Application Support/kafka-recovery/seen', 'Logs/kafka-recovery'],
      'Application Support',
    ],
  ])('on macOS nothing is saved to Logs, and the state is found: %s', (_, existing, expected) => {
    const home = temporaryFolder()
    const inLibrary = (folder: string, name: string) => join(home, 'Library', folder, 'kafka-recovery', name)
    for (const path of existing) mkdirSync(join(home, 'Library', path), { recursive: true })
    vi.stubEnv('HOME', home)
    vi.stubEnv('KAFKA_RECOVERY_HOME', '')
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
    onTestFinished(() => platform.mockRestore())
    expect(inStateFolder('salvages')).toBe(inLibrary('Application Support', 'salvages'))
    expect(inStateFolder('seen')).toBe(inLibrary(expected, 'seen'))
    expect(defaultSalvageFolders()).toContain(inLibrary(expected, 'salvages'))
  })

  test('a HOME that is no absolute path is none: nothing depends on the working directory', () => {
    for (const home of ['', 'here']) {
      vi.stubEnv('HOME', home)
      expect(() => stateFolders({})).toThrow(/^no home directory: .* set KAFKA_RECOVERY_HOME to a folder/)
      expect(stateFolders({ KAFKA_RECOVERY_HOME: '/srv/kr' })).toMatchObject({ profiles: '/srv/kr' })
    }
  })

  test('a folder is made for the owner alone; one that is there keeps its mode', () => {
    const folder = temporaryFolder()
    ensureFolder(join(folder, 'a', 'b'))
    expect(statSync(join(folder, 'a', 'b')).mode & 0o777).toBe(0o700)
    expect(statSync(join(folder, 'a')).mode & 0o077).toBe(0)
    mkdirSync(join(folder, 'open'), { mode: 0o755 })
    const before = statSync(join(folder, 'open')).mode
    ensureFolder(join(folder, 'open'))
    expect(statSync(join(folder, 'open')).mode).toBe(before)
  })

  test('a file in its place is named', () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'x'), '')
    expect(() => ensureFolder(join(folder, 'x'))).toThrow(/x: is a file, a folder is needed/)
    expect(() => ensureFolder(join(folder, 'x', 'y'))).toThrow(/y: cannot be made: does not exist \(a part of its path/)
  })
})
