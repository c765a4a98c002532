import { expect, test } from 'vitest'
import { lastStartInServerLog } from '../../../../src/disks/inspection/server-log.js'
import type { Disks } from '../../../../src/hosts/disks.js'
import { localDisks } from '../../../../src/hosts/hosts.js'
import { ROLES_BLOCK } from '../../../../src/hosts/layout.js'
import type { NodeChange } from '../../../../src/hosts/supervisor.js'
import { lastFailureOfStoppedBroker } from '../../../../src/recovery/drive/inspection/last-failure.js'
import { fakeHost } from '../../fake-nodes.js'
import { recorded, unitShowing } from './recorded-unit.js'

const CHANGES = ['hold', 'start', 'startController', 'restart'] as const
const runningWith = (line: string) => recorded('running').replace(new RegExp(`^${line.split('=')[0]}=.*`, 'm'), line)

test.each([
  ['running', { phase: 'running', restarts: 0, lastExit: null, marks: [], uptimeMs: expect.any(Number) }],
  ['restarted', { phase: 'running', restarts: 3, lastExit: { status: 3, event: null } }],
  ['restarting', { phase: 'restarting', uptimeMs: null, lastExit: { status: 1 } }],
  ['start-limit', { phase: 'stopped', lastExit: { status: 1, startedAt: expect.any(Date) } }],
  ['out-of-memory', { phase: 'running', lastExit: { status: 137, event: 'outOfMemory' } }],
  ['start-timeout', { phase: 'running', lastExit: { event: 'startTimeout' } }],
  ['stop-timeout', { phase: 'running', lastExit: { event: 'stopTimeout' } }],
  ['held', { phase: 'stopped', lastExit: { status: 0 }, marks: [{ kind: 'held' }] }],
  ['held-loop', { phase: 'stopped', lastExit: { status: 3 } }],
  ['masked', { phase: 'stopped', marks: [] }],
])('the state of a unit is read (%s)', async (name, expected) => {
  expect((await unitShowing(recorded(name))).state).toMatchObject(expected)
})

test('without the journal, an exit is known only until the restart', async () => {
  const exitOf = async (name: string) => (await unitShowing(recorded(name).replace(/^\{.*/gm, ''))).state?.lastExit
  expect([await exitOf('restarting'), await exitOf('restarted')]).toMatchObject([{ status: 1 }, null])
})

test.each(CHANGES)('a %s has one preview in every state, and needs a person without --systemd', async (kind) => {
  const previewOf = async (name: string) => JSON.stringify((await unitShowing(recorded(name))).plan(kind))
  expect(await previewOf('held')).toBe(await previewOf('running'))
  expect(await previewOf('running')).toMatch(/^(?!.*needsPerson).*"ssh","one","systemctl"/)
  expect((await unitShowing(recorded('running'), { isRequested: false })).plan(kind)).toMatchObject({
    needsPerson: true,
  })
})

test.each([
  ['takes root', recorded('not-root')],
  ['never removes a mask', recorded('masked')],
  ['is transient', runningWith('Transient=yes')],
  ['RemainAfterExit', runningWith('RemainAfterExit=yes')],
  ['refuses a manual', runningWith('RefuseManualStart=yes')],
  ['also stop node 2', recorded('running').replaceAll('/bin/touch', '/bin/kafka-server-stop.sh')],
  ['together with', runningWith('RequiredBy=other.service')],
  ['together with', runningWith('Wants=other.service')],
])('a unit is left alone: %s', async (reason, output) => {
  const { plan } = await unitShowing(output, { neighbours: [{ id: 2, unit: 'other.service' }] })
  for (const kind of CHANGES) expect(plan(kind)).toContain(reason)
})

test('--override of the listeners rules out only the start as a controller', async () => {
  const { plan } = await unitShowing(recorded('running'), { overridden: ['listeners'] })
  expect(CHANGES.filter((kind) => typeof plan(kind) === 'string')).toEqual(['startController'])
})

test.each([true, false])("a release removes a controller's guard once the roles are restored (%s)", async (isOwn) => {
  const file = fakeHost().write('server.properties', isOwn ? '' : ROLES_BLOCK)
  const { plan, disks, writes } = await unitShowing(`${recorded('held')}HasGuard=yes`, { file })
  await (plan('release') as NodeChange).perform({ waitFor: async () => {}, disks, run: async () => {} })
  expect(['hold.conf', 'controller.conf'].map((name) => writes.join().includes(name))).toEqual([true, isOwn])
})

const LAUNCH = 'INFO Registered kafka:type=kafka.Log4jController MBean\nINFO Transition from SHUTDOWN to STARTING\n'
const LOADING = `${LAUNCH}INFO Loading logs from log dirs /data\n`
const STOPPED = `${LOADING}INFO Terminating process due to signal SIGTERM\n`
const waitingFor = (reason: string) =>
  `${LAUNCH}INFO Unable to register ${reason}\nINFO Terminating process due to signal SIGTERM\n`
const REFUSED = waitingFor('broker 1 because the controller returned error DUPLICATE_BROKER_REGISTRATION')
const UNHEARD = waitingFor('the broker because the RPC got timed out before it could be sent.')
/** A signal during the controller's start leaves the broker's start to fail on what the shutdown has closed. */
const STOPPED_EARLY = `${LAUNCH.replace('\n', '\nINFO Terminating process due to signal SIGTERM\n')}ERROR Exiting Kafka
java.lang.NullPointerException: "raftManager" is null
`
const CRASHED = `${LAUNCH}ERROR Exiting Kafka\njava.net.BindException: in use\n`

test.each([
  ['out-of-memory', /^It ran out of memory.*-Xmx/, LOADING],
  ['start-timeout', /^Its supervisor stopped it.*TimeoutStartSec/, STOPPED],
  ['stop-timeout', /TimeoutStopSec/, ''],
  ['start-limit', /^It exited with status 1\.$/, ''],
  ['start-limit', /^Its log says.*correct listeners\.$/, CRASHED],
  ['held-loop', /BindException/, CRASHED + STOPPED],
  ['held-loop', /BindException/, CRASHED + LAUNCH],
  ['restarted', /BindException/, CRASHED + LAUNCH],
  ['controller', /^none$/, REFUSED + LAUNCH],
  ['controller', /^none$/, STOPPED + LAUNCH],
  ['controller', /BindException/, CRASHED + LAUNCH],
  ['controller', /BindException/, CRASHED + STOPPED + LAUNCH],
  ['controller', /stopped from outside/, STOPPED + STOPPED + LAUNCH],
  ['controller', /majority of the controllers/, UNHEARD + UNHEARD + LAUNCH],
  ['held', /^none$/, STOPPED],
  ['held', /^none$/, STOPPED_EARLY],
  ['held-loop', /BindException/, CRASHED + STOPPED_EARLY],
  ['controller', /BindException/, CRASHED + STOPPED_EARLY + LAUNCH],
  ['held', /^none$/, REFUSED],
  ['held', /^none$/, UNHEARD],
  ['held-loop', /BindException/, CRASHED + REFUSED],
  ['held-loop', /BindException/, CRASHED + UNHEARD],
  ['held-loop', /majority of the controllers/, UNHEARD + UNHEARD],
  ['held', /^none$/, `${CRASHED}${LAUNCH}INFO Kafka Server started\n`],
])('the last failure joins the exit and the log (%s, %s)', async (name, text, log) => {
  const { state } = await unitShowing(name === 'controller' ? `${recorded('running')}HasGuard=yes` : recorded(name))
  const disks = {
    ...localDisks,
    stateOf: async () => state,
    logSourcesOf: async () => ({ serverLog: null }),
  } as unknown as Disks
  const failure = await lastFailureOfStoppedBroker(disks, lastStartInServerLog(log), [{ path: 'broker-1:/data' }], [])
  expect(failure?.text ?? 'none').toMatch(text)
})
