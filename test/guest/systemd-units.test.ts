import { expect, test } from 'vitest'
import { inGuest } from './guest.js'
import { HOME, JAVA, operator, SERVE, SETTINGS, standInUnit, written } from './stand-in-unit.js'

const DIRECT = [`ExecStart=${JAVA}`, 'Restart=always']
const WRAPPED = `ExecStart=/bin/sh ${HOME}/wrapper.sh`
const SLOW_SHUTDOWN = `trap 'trap "" TERM; sleep 4; touch clean; exit 143' TERM; touch up; ${SERVE}`
const failing = (times: number, how: string) =>
  `echo >>runs; [ $(wc -l <runs) -gt ${times} ] || ${how}; touch up; ${SERVE}`

test('a hold lets a wrapped node shut down cleanly, and is found without the state folder', async () => {
  const service = [WRAPPED, 'ExecStop=/bin/touch stopped', 'TimeoutStopSec=1', 'KillMode=mixed', 'Restart=always']
  const { name, until, state, change } = await standInUnit(
    service,
    SLOW_SHUTDOWN,
    written('wrapper.sh', `${JAVA}\nexit`),
  )
  await until('[ -e up ]')
  expect(await state('running')).toMatchObject({ phase: 'running', restarts: 0, lastExit: null, marks: [] })
  await change('hold')
  await inGuest(`cd ${HOME}; rm clean stopped up`, `! systemctl start ${name}`)
  const colleague = operator()
  expect(await colleague.state('held')).toMatchObject({ phase: 'stopped', marks: [{ kind: 'held' }] })
  await colleague.change('start')
  await until(`[ -e up ] && [ ! -e /etc/systemd/system/${name}.d ]`)
  await colleague.change('restart')
  await inGuest(`cd ${HOME}; rm clean stopped`, `systemctl is-active ${name}`)
})

test('a hold keeps the cause of the crash loop, and a release starts nothing', async () => {
  const { until, state, change } = await standInUnit([...DIRECT, 'ExecStop=/bin/false'], failing(3, 'exit 3'))
  await until('[ -e up ]')
  expect(await state('restarted')).toMatchObject({ phase: 'running', restarts: 3, lastExit: { status: 3 } })
  await change('hold')
  expect(await state('held-loop')).toMatchObject({ phase: 'stopped', lastExit: { status: 3 } })
  await change('release')
  expect(await state()).toMatchObject({ phase: 'stopped', marks: [] })
})

test.each([
  ['start-limit', ['[Unit]', 'StartLimitBurst=1', 'StartLimitIntervalSec=1h'], 'failed', 'stopped'],
  ['restarting', ['RestartSec=1h'], 'auto-restart', 'restarting'],
])('a start takes effect at once (%s)', async (recording, service, subState, phase) => {
  const { until, shows, state, change } = await standInUnit([...DIRECT, ...service], failing(1, 'exit 1'))
  await shows(`SubState=${subState}`)
  expect(await state(recording)).toMatchObject({ phase, lastExit: { status: 1 } })
  await change('start')
  await until('[ -e up ]')
})

test('a kill for lack of memory is known after the restart', async () => {
  const { until, state } = await standInUnit([...DIRECT, 'MemoryMax=16M'], failing(1, 'exec tail /dev/zero'))
  await until('[ -e up ]')
  expect(await state('out-of-memory')).toMatchObject({ phase: 'running', lastExit: { event: 'outOfMemory' } })
})

test('timeouts are known after the restart', async () => {
  const service = [...DIRECT, 'ExecStartPost=/bin/sh post.sh', 'TimeoutStartSec=6', 'TimeoutStopSec=1']
  const post = written('post.sh', '[ -e waited ] || { touch waited; sleep 99; }')
  const { name, shows, state } = await standInUnit(service, SLOW_SHUTDOWN, post)
  await shows('SubState=running')
  expect((await state('start-timeout'))?.lastExit?.event).toBe('startTimeout')
  await inGuest(`systemctl restart ${name}`)
  expect((await state('stop-timeout'))?.lastExit?.event).toBe('stopTimeout')
})

test.each([
  ['no script', DIRECT, 'controller'],
  ['a harmless script', [...DIRECT, 'ExecStartPre=/bin/true'], 'controller'],
  ['a wrapper that generates the settings', [WRAPPED], 'controller'],
  ['a privileged generator', [`ExecStart=${JAVA}`, `ExecStartPre=+/bin/cp template ${SETTINGS}`], null],
])('a controller never starts with the broker role (%s)', async (_, service, roles) => {
  const setup = [`cp ${SETTINGS} template`, written('wrapper.sh', `cp template ${SETTINGS}; exec ${JAVA}`)]
  const unit = await standInUnit(service, `grep ^process.roles $2 >>roles; ${SERVE}`, ...setup)
  await unit.until('[ -s roles ] && : >roles')
  await unit.state()
  await unit.change('hold')
  await unit.change('startController')
  await (roles === null ? unit.shows('SubState=failed') : unit.until('[ -s roles ]'))
  expect(await inGuest(`cat ${HOME}/roles`)).toBe(roles === null ? '' : `process.roles=${roles}`)
  expect((await unit.state())?.marks).toMatchObject([{ kind: 'controllerOnly' }])
  await unit.change('hold')
  await unit.change('start')
  await unit.until(`grep broker roles && cmp template ${SETTINGS} && [ ! -e /etc/systemd/system/${unit.name}.d ]`)
})

test('a controller whose settings are restored from outside its unit does not start again', async () => {
  const unit = await standInUnit(DIRECT, `grep ^process.roles $2 >roles; ${SERVE}`, `cp ${SETTINGS} template`)
  await unit.until('[ -s roles ]')
  await unit.state()
  await unit.change('hold')
  await unit.change('startController')
  await unit.until('grep =controller roles')
  await inGuest(
    `cd ${HOME}; cp template ${SETTINGS}`,
    `systemctl restart ${unit.name} && exit 1`,
    'grep =controller roles',
  )
})

test("the operator's own condition and mask stay, and a prefix without root only reads", async () => {
  const { name, state, change } = await standInUnit([...DIRECT, '[Unit]', 'ConditionPathExists=/nowhere'])
  const user = operator([])
  expect(await user.state('not-root')).toMatchObject({ phase: 'stopped' })
  expect(user.plan('hold')).toContain('takes root')
  await state()
  await expect(change('start')).rejects.toThrow('which condition or dependency failed')
  await inGuest(`systemctl mask ${name}`)
  await expect(change('start')).rejects.toThrow('never removes a mask')
  expect(await state('masked')).toMatchObject({ phase: 'stopped', marks: [] })
})

test.each([
  ['a daemon that has started it', `exec timeout 999 ${JAVA}`],
  ['a daemon that has left it behind', `(${JAVA} &); exec sleep 999`],
  ['a script that also starts ZooKeeper', `./java node.sh QuorumPeerMain zookeeper.properties & ${JAVA}`],
])("the unit of %s is not the node's own", async (_, wrapper) => {
  const { until, state, plan } = await standInUnit([WRAPPED], `touch $1; ${SERVE}`, written('wrapper.sh', wrapper))
  await until('[ -e kafka.Kafka ]')
  expect([await state(), plan('hold')]).toEqual([null, expect.stringContaining('not known to be the only program')])
})
