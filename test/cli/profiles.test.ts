import { readFile, rm, writeFile } from 'node:fs/promises'
import { beforeEach, describe, expect, test } from 'vitest'
import { PROFILE_SETTINGS } from '../../src/cli/options/profile.js'
import { documentOf, ownFolder, recovery } from './harness.js'

const folder = ownFolder()
const file = () => folder.path('home/profiles.json')
const stored = async () => JSON.parse(await readFile(file(), 'utf8')).profiles
const set = (...args: readonly string[]) => recovery('profiles', 'set', 'prod', ...args)

/** `profiles show` masks the last word, so a change that saved what is shown would spoil the command. */
const START = ['ssh', '{host}', 'start', 'aB3dE6gH9jK2mN5pQ8sT1vW4yZ']
const COMMANDS = { checkDisk: ['df'], inspect: ['look'], stop: ['halt', '{broker}'], start: START, restart: ['redo'] }
const PROD = {
  bootstrapServers: 'kafka-1:9092',
  commandConfig: '/etc/kafka/client.properties',
  bootstrapControllers: 'ctl-1:9093',
  controllerConfig: '/etc/kafka/ctl.properties',
  label: 'prod EU',
  colour: 'red',
  readOnly: true,
  brokerEndpoints: { 1: 'localhost:19091', 2: 'localhost:19092' },
  hostPrefix: ['ssh', '{host}'],
  serverProperties: '/etc/kafka/server.properties',
  hostLogDirs: '/data/a,/data/b',
  serverLog: '/var/log/kafka/server.log',
  serverLogCommand: ['docker', 'logs', 'kafka-{broker}'],
  repair: { commands: COMMANDS },
}
const LAB = { bootstrapServers: 'lab:9092' }

beforeEach(async () => {
  await rm(file(), { force: true })
  await recovery('profiles', 'add', 'lab', '--bootstrap-server', LAB.bootstrapServers)
  await writeFile(file(), JSON.stringify({ profiles: { prod: PROD, lab: LAB } }))
})

test.each(['add', 'set'])('profiles %s says which connection options it does not save', async (command) => {
  for (const flag of ['--verbose', '--request-timeout-ms']) {
    const { exit, stderr } = await recovery('profiles', command, 'prod', flag)
    expect([exit, stderr]).toEqual([2, expect.stringContaining(`a profile does not save ${flag}: give it`)])
  }
})

describe('profiles set', () => {
  test('changes what is given, and keeps every other field and profile', async () => {
    const ran = await set('--bootstrap-server', 'kafka-2:9092', '--repair-stop', 'down {broker}')
    expect(ran.exit, ran.stderr).toBe(0)
    expect(ran.stdout).toContain('bootstrapServers: kafka-2:9092')
    expect(ran.stdout).not.toContain(START.at(-1))
    expect(await stored()).toEqual({
      lab: LAB,
      prod: {
        ...PROD,
        bootstrapServers: 'kafka-2:9092',
        repair: { commands: { ...COMMANDS, stop: ['down', '{broker}'] } },
      },
    })
  })

  test('changes the endpoint of one broker, or with --unset the whole list', async () => {
    await set('--broker-endpoint', '2=bastion:2')
    expect((await stored()).prod.brokerEndpoints).toEqual({ 1: 'localhost:19091', 2: 'bastion:2' })
    await set('--unset', 'broker-endpoint', '--broker-endpoint', '3=bastion:3')
    expect((await stored()).prod.brokerEndpoints).toEqual({ 3: 'bastion:3' })
  })

  test.each(Object.entries(PROFILE_SETTINGS))('--unset %s removes %s and nothing else', async (option, key) => {
    const flat = ({ repair, ...fields }: typeof PROD): Record<string, unknown> => ({ ...fields, ...repair.commands })
    const supervisors = [{ docker: 'shop' }, { kubernetes: 'shop', kubeContext: 'eu' }, { systemd: true }]
    const prod = { ...PROD, ...supervisors.find((one) => key in one) }
    await writeFile(file(), JSON.stringify({ profiles: { prod } }))
    const { [key]: removed, ...rest } = flat(prod)
    expect(removed).toBeDefined()
    expect((await set('--unset', option)).exit).toBe(0)
    expect(flat((await stored()).prod)).toEqual(rest)
  })

  test('takes several settings to unset, and prints the result as JSON', async () => {
    const { profile } = documentOf(await set('--unset', 'label,color', '--unset', 'read-only', '--json'))
    expect(profile).toMatchObject({ name: 'prod', bootstrapServers: PROD.bootstrapServers })
    expect(['label', 'colour', 'readOnly'].filter((key) => key in profile)).toEqual([])
  })

  test('changes a file that an editor has given a byte order mark', async () => {
    await writeFile(file(), `\uFEFF${await readFile(file(), 'utf8')}`)
    expect((await set('--label', 'EU')).exit).toBe(0)
    expect(await stored()).toEqual({ lab: LAB, prod: { ...PROD, label: 'EU' } })
  })

  test.each<[string[], RegExp]>([
    [['prod'], /nothing to change/],
    [['prd', '--label', 'x'], /no profile prd; saved: lab, prod/],
    [['prod', '--unset', 'colour'], /can be unset: bootstrap-server, /],
    [['prod', '--unset', 'label', '--label', 'x'], /--label is both given and unset/],
    [['prod', '--unset', 'repair-stop', '--repair-stop', 'x'], /--repair-stop is both given and unset/],
    [['prod', '--bootstrap-server', 'kafka-2'], /host:port/],
    [['prod', '--label', ''], /label: it is empty/],
    [['prod', '--command-config', '-'], /does not take '-'/],
    [['prod', '--repair-stop', 'halt --password=geheim'], /looks like a secret/],
    [['lab', '--unset', 'bootstrap-server'], /would name no servers/],
  ])('refuses %j in one line, and changes nothing', async (args, message) => {
    const ran = await recovery('profiles', 'set', ...args)
    expect(ran).toMatchObject({ exit: 2, stdout: '', stderr: expect.stringMatching(message) })
    expect(ran.stderr).not.toMatch(/\n|geheim/)
    expect(await stored()).toEqual({ prod: PROD, lab: LAB })
  })
})

test('profiles add names profiles set for a name that is taken', async () => {
  const ran = await recovery('profiles', 'add', 'lab', '--bootstrap-server', 'x:1')
  expect(ran).toMatchObject({ exit: 2, stderr: expect.stringContaining('profiles set') })
})

test('profiles list shows where each cluster is', async () => {
  const { stdout } = await recovery('profiles', 'list')
  expect(stdout).toMatch(/^lab +- +lab:9092 +- +no$/m)
  expect(stdout).toMatch(/^prod +prod EU +kafka-1:9092 +\/etc\/kafka\/client\.properties +yes$/m)
})
