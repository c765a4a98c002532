import { readFile, writeFile } from 'node:fs/promises'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { Hosts } from '../../src/hosts/hosts.js'
import { TWIN_SETTINGS } from '../../src/hosts/node-process.js'
import type { ChangeKind } from '../../src/hosts/supervisor.js'
import { findDeployment } from '../../src/hosts/supervisors/docker/deployment.js'
import { docker, GUEST_PATH, inGuest } from './guest.js'

const [A, B, TWIN] = ['stand-in-a-1', 'stand-in-b-1', 'stand-in-a-1-recovery-controller']
const DATA = '/var/lib/kafka/data'
const SOON = { timeout: 90_000, interval: 1_000 }

const compose = (...args: string[]) => docker('compose', '--file', 'test/guest/stand-in/compose.yaml', ...args)
const policyOf = (name: string) => docker('inspect', '--format', '{{json .HostConfig.RestartPolicy}}', name)
const listed = async (name: string) =>
  (await docker('ps', '-aq', `--filter=name=stand-in-.*${name}`)).split('\n').filter(Boolean)
const open = async () =>
  new Hosts(null, false, null, (await findDeployment('stand-in', {}, async () => null)).supervisor)

/** @param isKilled ends the change after its first command */
async function change(on: Hosts, kind: ChangeKind, broker: number, isKilled = false): Promise<void> {
  const planned = on.supervisor.plan(kind, { broker, host: null, logDir: null })
  if (planned === null || typeof planned === 'string') throw new Error(String(planned))
  await planned.perform({
    waitFor: async () => {},
    disks: on.disks(),
    async run([program, ...args]) {
      await execa(program, args)
      if (isKilled) throw new Error('killed')
    },
  })
}

/** With RECORD=1, writes the output that the quick tests replay. */
async function record(): Promise<void> {
  if (process.env.RECORD !== '1') return
  const folder = 'test/hosts/supervisors/docker/recorded'
  const inspected = await docker('inspect', '--format={{json .}}', ...(await listed('')))
  await writeFile(`${folder}/inspect.jsonl`, `${inspected.replaceAll(process.cwd(), '/srv')}\n`)
  await writeFile(`${folder}/settings.tar`, await docker('cp', `${A}:/opt/kafka/config/server.properties`, '-'))
}

let hosts: Hosts
let colleague: Hosts

beforeAll(async () => {
  vi.stubEnv('PATH', GUEST_PATH)
  const scripts = ['run.sh', 'server.sh'].map(
    async (name) => `cat >${name} <<'END'\n${await readFile(`test/guest/stand-in/${name}`)}END`,
  )
  await inGuest('mkdir -p /srv/stand-in', 'cd /srv/stand-in', ...(await Promise.all(scripts)), 'chmod 755 *')
  await compose('up', '--detach')
  hosts = await open()
  colleague = await open()
})

afterAll(async () => {
  hosts?.close()
  await docker('rm', '--force', '--volumes', ...(await listed(''))).catch(() => {})
  await compose('down', '--volumes')
  vi.unstubAllEnvs()
})

it("a helper sees the node's user, lock and sockets, and can change an owner", async () => {
  const disks = hosts.disks()
  expect(await disks.layoutOf(71)).toMatchObject({ logDirs: [`broker-71:${DATA}`], user: { uid: 1000, gid: 1000 } })
  await expect.poll(() => disks.processOf(71), SOON).toBe('starting')
  expect(await disks.writerOf(71).run(`touch ${DATA}/kept; chown 1234 ${DATA}/kept`)).toMatchObject({ status: 0 })
})

it('a crash loop shows its exit status, and a colleague finishes and releases its hold', async () => {
  const policy = await policyOf(B)
  await docker('exec', B, 'touch', `${DATA}/crash`)
  await change(hosts, 'restart', 72)
  await expect.poll(() => hosts.disks().stateOf(72), SOON).toMatchObject({ phase: 'running', lastExit: { status: 7 } })
  await expect(change(hosts, 'hold', 72, true)).rejects.toThrow('killed')
  await change(colleague, 'hold', 72)
  expect(await policyOf(B)).toContain('"no"')
  expect(await hosts.disks().stateOf(72)).toMatchObject({ phase: 'stopped', marks: [{ kind: 'held' }] })
  await change(colleague, 'release', 72)
  expect(await policyOf(B)).toBe(policy)
  expect(await hosts.disks().stateOf(72)).toMatchObject({ phase: 'stopped', marks: [] })
})

it("a twin has the node's names and secrets, stores no secret, and is removed by the start", async () => {
  await change(hosts, 'hold', 71)
  await expect(change(hosts, 'startController', 71, true)).rejects.toThrow('killed')
  await change(colleague, 'startController', 71)
  await expect.poll(() => hosts.disks().processOf(71), SOON).toBe('controller')
  await record()
  const inspected = await docker('inspect', TWIN)
  expect(inspected).not.toContain('secret-of')
  expect(JSON.parse(inspected)[0].NetworkSettings.Networks['stand-in_quorum'].Aliases).toEqual(
    expect.arrayContaining([A, 'a', 'voter-a']),
  )
  const inside = await docker('exec', TWIN, 'cat', TWIN_SETTINGS, '/proc/1/environ')
  expect(inside).toMatch(/secret-of-file.*\nprocess.roles=controller\n.*'secret-of-variable'\n-Dsecond/s)
  const [program = '', ...args] = (await hosts.disks().layoutOf(71)).logCommand ?? []
  expect((await execa(program, args)).stdout).toMatch(/server.properties\nstarted with \/dev\/shm/)

  await change(colleague, 'start', 71)
  await expect.poll(() => hosts.disks().processOf(71), SOON).toBe('starting')
  expect(await hosts.disks().stateOf(71)).toMatchObject({ name: `container ${A}`, marks: [] })
  expect(await policyOf(A)).toContain('always')
})

it("the helper of a killed run is removed, and a colleague's live helper stays", async () => {
  const live = await listed('helper')
  const { hostPrefix } = hosts.supervisor.accessTo({ broker: 71, host: null })
  const script = `const [program, ...args] = JSON.parse(process.argv[1])
    const shell = child_process.spawn(program, args, { detached: true })
    shell.stdin.write('echo up; sleep 2; echo late\\n')
    shell.stdout.on('data', () => process.kill(process.pid, 'SIGKILL'))`
  const killed = await execa('node', ['-e', script, JSON.stringify([...hostPrefix, 'sh'])], { reject: false })
  expect(killed.signal).toBe('SIGKILL')
  await expect.poll(() => listed('helper'), SOON).toEqual(live)
  await open()
  expect([live.length, await listed('helper')]).toEqual([1, live])
})

it('an anonymous volume outlasts the helper of a container that was removed', async () => {
  const volume = await docker(
    'inspect',
    `--format={{range .Mounts}}{{if eq .Destination "${DATA}"}}{{.Name}}{{end}}{{end}}`,
    A,
  )
  await docker('rm', '--force', A)
  hosts.close()
  await expect.poll(() => listed('helper'), SOON).toEqual([])
  expect(await inGuest(`ls /var/lib/docker/volumes/${volume}/_data`)).toContain('kept')
  await docker('volume', 'rm', volume)
})
