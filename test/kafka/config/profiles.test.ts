import { existsSync, lstatSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { type Profile, Profiles } from '../../../src/kafka/config/profiles.js'
import { SAVED_AS } from '../../lib/saved-as.js'
import { problemsOf, temporaryFolder } from './command-configs.js'

const PROD: Profile = {
  name: 'prod.eu-1',
  bootstrapServers: 'b1:9092,[::1]:9092',
  commandConfig: '/etc/kafka/client.properties',
  label: 'Production',
  colour: 'red',
  readOnly: true,
  brokerEndpoints: { '1': '127.0.0.1:19091' },
  repair: { commands: { restart: ['ssh', '{host}', 'systemctl', 'restart', 'kafka@{broker}'] } },
}

describe('profiles', () => {
  test.each(Object.entries(SAVED_AS))('are read from a file in %s, and kept when one is added', async (_name, save) => {
    const profiles = new Profiles(temporaryFolder())
    writeFileSync(profiles.file, save('{"profiles":\n{"a":{"label":"Zürich"}}}'))
    await profiles.add({ name: 'b' })
    expect(await profiles.list()).toEqual([{ name: 'a', label: 'Zürich' }, { name: 'b' }])
  })

  test.each([{ label: 'Zürich' }, { commandConfig: '/ü' }, { hostPrefix: ['ssh', 'jürg@{host}'] }])(
    'in a Windows code page are refused, not misread: %j',
    async (a) => {
      const profiles = new Profiles(temporaryFolder())
      writeFileSync(profiles.file, JSON.stringify({ profiles: { a } }), 'latin1')
      await expect(profiles.list()).rejects.toThrow(/profile a: .*: a character is not UTF-8/)
    },
  )

  test('are written through a link', async () => {
    const [profiles, target] = [new Profiles(temporaryFolder()), join(temporaryFolder(), 'dotfile')]
    writeFileSync(target, '{}')
    symlinkSync(target, profiles.file)
    await profiles.add(PROD)
    expect(lstatSync(profiles.file).isSymbolicLink()).toBe(true)
    expect(readFileSync(target, 'utf8')).toContain(PROD.name)
  })

  test('are saved for the owner alone, and are there again in the next run', async () => {
    const folder = join(temporaryFolder(), 'new')
    await new Profiles(folder).add(PROD)
    await new Profiles(folder).add({ name: 'a', bootstrapServers: 'h:1' })
    const profiles = new Profiles(folder)
    expect(await profiles.list()).toEqual([{ name: 'a', bootstrapServers: 'h:1' }, PROD])
    expect(await profiles.get('prod.eu-1', '--profile')).toEqual(PROD)
    expect(statSync(profiles.file).mode & 0o777).toBe(0o600)
    expect(statSync(folder).mode & 0o777).toBe(0o700)
    await profiles.remove('prod.eu-1')
    expect((await new Profiles(folder).list()).map(({ name }) => name)).toEqual(['a'])
  })

  test('a label has one space where several were given, and none around it: it has to be typed as it is shown', async () => {
    const folder = temporaryFolder()
    await new Profiles(folder).add({ name: 'x', bootstrapServers: 'h:1', label: ' EU  prod\t1 ' })
    expect(await new Profiles(folder).get('x', '--profile')).toMatchObject({ label: 'EU prod 1' })
    expect(await problemsOf(new Profiles(folder).add({ name: 'y', bootstrapServers: 'h:1', label: '  ' }))).toEqual([
      'profile y: label: it is empty: leave it out, or give a value',
    ])
  })

  test('listing none writes nothing', async () => {
    const folder = join(temporaryFolder(), 'new')
    expect(await new Profiles(folder).list()).toEqual([])
    expect(existsSync(folder)).toBe(false)
  })

  test('an unknown name is refused, the saved ones are named', async () => {
    const profiles = new Profiles(temporaryFolder())
    expect(await problemsOf(profiles.get('x', 'profiles show'))).toEqual([
      'profiles show: there is no profile x; none is saved',
    ])
    await profiles.add(PROD)
    expect(await problemsOf(profiles.remove('__proto__'))).toEqual([
      'profiles remove: there is no profile __proto__; saved: prod.eu-1',
    ])
  })

  test.each([
    ['a name that is taken', PROD, /the name is taken/],
    ['a bad name', { name: '../x' }, /a name begins with a letter or digit/],
    ['bad servers', { name: 'x', bootstrapServers: 'h' }, /bootstrapServers: h: host:port is expected/],
    ['a bad endpoint', { name: 'x', brokerEndpoints: { '1': 'h' } }, /brokerEndpoints\.1: h: host:port/],
    [
      'an unknown placeholder',
      { name: 'x', repair: { commands: { stop: ['ssh', '{hots}'] } } },
      /repair\.commands\.stop: \{hots\} is not known/,
    ],
    [
      'a secret in a command',
      { name: 'x', repair: { commands: { stop: ['x', '--password=geheim'] } } },
      /stop: an argument looks like a secret/,
    ],
    [
      'a key that looks like a secret',
      { name: 'x', saslPassword: 'geheim' },
      /saslPassword looks like a secret; a profile never holds one/,
    ],
    [
      'an unknown key',
      { name: 'x', colur: 'red' },
      /^profile x: colur is not known; known: bootstrapServers, .*, repair$/,
    ],
    ['a colour that is none', { name: 'x', colour: 'mauve' }, /^profile x: colour: one of red, .*, gray is expected$/],
    [
      'a command that is a text',
      { name: 'x', repair: { commands: { stop: 'geheim; rm' } } },
      /repair\.commands\.stop: a list of words is expected/,
    ],
    [
      'an endpoint without a broker',
      { name: 'x', brokerEndpoints: { b1: 'h:1' } },
      /brokerEndpoints\.b1: a broker id is/,
    ],
    [
      'a command of numbers',
      { name: 'x', repair: { commands: { stop: [1] } } },
      /repair\.commands\.stop\.0: a list of words is expected/,
    ],
  ])('%s is refused, and nothing is written', async (_name, profile, problem) => {
    const profiles = new Profiles(temporaryFolder())
    await profiles.add(PROD)
    const before = readFileSync(profiles.file, 'utf8')
    const problems = await problemsOf(profiles.add(profile as unknown as Profile))
    expect(problems).toEqual([expect.stringMatching(problem)])
    expect(problems.join()).not.toContain('geheim')
    expect(readFileSync(profiles.file, 'utf8')).toBe(before)
  })

  test.each([
    ['no JSON', '{"profiles":', /profiles\.json: line 1, column 13: not JSON.*fix the file/],
    ['empty', '', /profiles\.json: the file is empty/],
    ['with one name twice', '{"profiles":{"a":{},"a":{}}}', /the key "a" was already given/],
    [
      'of another shape',
      '{"profiles":[]}',
      /profiles\.json: profiles: an object with a profile for each name is expected$/,
    ],
    ['not an object', '[]', /profiles\.json: an object is expected, with any of: profiles$/],
    [
      'with a secret',
      '{"profiles":{"a":{"password":"geheim"}}}',
      /profiles\.json: profile a: password looks like a secret/,
    ],
    ['with bad servers', '{"profiles":{"a":{"bootstrapServers":"h"}}}', /profile a: bootstrapServers: h: host:port/],
  ])('a file that is %s is reported, not changed, not thrown away', async (_name, content, problem) => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'profiles.json'), content)
    for (const act of [new Profiles(folder).list(), new Profiles(folder).add(PROD), new Profiles(folder).remove('a')]) {
      const problems = await problemsOf(act)
      expect(problems).toEqual([expect.stringMatching(problem)])
      expect(problems.join()).not.toContain('geheim')
    }
    expect(readFileSync(join(folder, 'profiles.json'), 'utf8')).toBe(content)
  })
})

describe.each([
  [['--token=aB3dE5fG7hI9jK1lM3nO5']],
  [['DB_PASSWORD=Abc123def456ghi789']],
  [['--password', 'aB3dE5fG7hI9jK1lM3nO5pQ7r']],
])('the strong secret in %j', (words) => {
  const argv = ['login', ...words]
  const FIELDS = Object.entries({
    hostPrefix: { hostPrefix: argv },
    serverLogCommand: { serverLogCommand: argv },
    'repair.commands.stop': { repair: { commands: { stop: argv } } },
  })

  test.each(FIELDS)('is not saved as %s', async (field, setting) => {
    const profiles = new Profiles(temporaryFolder())
    await profiles.add({ name: 'a' })
    const refusal = [expect.stringContaining(`: ${field}: an argument looks like a secret`)]
    expect(await problemsOf(profiles.add({ name: 'b', ...setting }))).toEqual(refusal)
    expect(await problemsOf(profiles.update('a', (stored) => ({ ...stored, ...setting })))).toEqual(refusal)
    expect(await profiles.list()).toEqual([{ name: 'a' }])
  })

  test.each(FIELDS)('leaves a profile usable that a release has saved with it as %s', async (_field, a) => {
    const profiles = new Profiles(temporaryFolder())
    writeFileSync(profiles.file, JSON.stringify({ profiles: { a } }))
    await profiles.add({ name: 'b' })
    await profiles.update('a', (stored) => ({ ...stored, label: 'A' }))
    expect(await profiles.get('a', 'test')).toEqual({ name: 'a', label: 'A', ...a })
    const other = profiles.update('a', (stored) => ({ ...stored, hostPrefix: ['other', ...words] }))
    await expect(other).rejects.toThrow('hostPrefix: an argument looks like a secret')
  })
})

test('a random-looking word that nothing marks as a secret is saved', async () => {
  const profile = { name: 'a', hostPrefix: ['docker', 'exec', 'Kafka-Production-Broker-01'] }
  const profiles = new Profiles(temporaryFolder())
  await profiles.add(profile)
  expect(await profiles.list()).toEqual([profile])
})
