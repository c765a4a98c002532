import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { Hosts } from '../../../../src/hosts/hosts.js'
import type { NodeChange } from '../../../../src/hosts/supervisor.js'
import { systemClock } from '../../../../src/lib/clock.js'
import { performChange } from '../../../../src/recovery/drive/nodes/perform-change.js'
import type { Operator } from '../../../../src/recovery/drive/ports/operator.js'
import { playNamespace, type Scene } from './played-namespace.js'

const NODE = { broker: 0, host: null, logDir: null }
const BUSY: Scene = {
  isStrimzi: true,
  isReconciling: true,
  variables: { KAFKA_BROKER_ID: '0', KAFKA_ZOOKEEPER_CONNECT: 'zk.invalid:2181', KAFKA_LOG_DIRS: 'DATA' },
  files: {
    'DATA/meta.properties': 'version=0\nbroker.id=0\ncluster.id=AAAAAAAAAAAAAAAAAAAAAQ\n',
    'DATA/backup/notes': '',
  },
}

/** Holds node 0. Strimzi confirms its pause once `isDue` holds for the wait's text and its number. */
async function holdUnder(scene: Scene, isDue: (text: string, count: number, folder: string) => boolean) {
  const { find, folder, writes, confirmPause } = playNamespace(scene)
  const hosts = new Hosts(null, false, null, (await find()).supervisor)
  onTestFinished(() => hosts.close())
  let [count, beforePause]: [number, string[] | null] = [0, null]
  const progress: Operator['progress'] = (event) => {
    if (event.type !== 'waiting' || beforePause?.length || !isDue(event.text, ++count, folder)) return
    beforePause = writes()
    confirmPause()
  }
  const operator = { stop: new AbortController().signal, progress } as Operator
  const hold = hosts.supervisor.plan('hold', NODE) as NodeChange
  await performChange('stop', hold, { operator, disks: hosts.disks(), clock: systemClock, timeLimitMs: 60_000 })
  await hosts.disks().verifyHold(0)
  return { beforePause, all: writes(), folder, hosts }
}

test('the disks of a restarting pod are read while Strimzi reconciles, and a new helper proves the hold', async () => {
  const { beforePause, all } = await holdUnder(BUSY, (text) => /Its disks have faults: .*backup/.test(text))
  expect(beforePause).toEqual(['annotate kafka', 'replace kafka-0'])
  expect(all.slice(2)).toEqual(['exec kafka-0', 'patch kafka-0', 'replace kafka-0'])
}, 120_000)

test('a serving broker is not changed until Strimzi has paused', async () => {
  const serving = { ...BUSY, running: 'broker.id=0\nzookeeper.connect=zk\nlog.dirs=DATA' }
  expect((await holdUnder(serving, (_, count) => count === 5)).beforePause).toEqual(['annotate kafka'])
}, 120_000)

test('the status of an ended pause does not confirm a new one', async () => {
  expect((await holdUnder({ ...BUSY, showsOldPause: true }, () => true)).beforePause).toEqual(['annotate kafka'])
}, 120_000)

test('a hold accepts the pause that the hold of another pod has set meanwhile', async () => {
  const { all } = await holdUnder({ ...BUSY, showsOldPause: true }, (_, __, folder) => {
    const annotations = { 'strimzi.io/pause-reconciliation': 'true' }
    writeFileSync(`${folder}/kafka`, JSON.stringify({ metadata: { annotations } }))
    return true
  })
  expect(all).toEqual(['patch kafka-0', 'replace kafka-0'])
}, 120_000)

test('the pause is set in a way that Flux does not revert', async () => {
  const { folder } = await holdUnder({ ...BUSY, hasFlux: true }, () => true)
  expect(readFileSync(`${folder}/kafka`, 'utf8')).toContain('"strimzi.io/pause-reconciliation":"true"')
}, 120_000)

test('the commands that undo a hold also resume Strimzi', async () => {
  const { hosts } = await holdUnder(BUSY, () => true)
  expect((await hosts.disks().stateOf(0))?.marks).toEqual([
    { kind: 'held', undo: expect.stringMatching(/set image.*resume Strimzi.*pause-reconciliation-/) },
  ])
}, 120_000)

const KRAFT = { KAFKA_NODE_ID: '0', KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_LOG_DIRS: 'DATA' }

test.each([
  ['3.9.2', 'KRaft', undefined],
  ['4.3.1', 'KRaft', undefined],
  ['3.9.2', 'ZooKeeper', 'untestedStrimzi'],
  ['3.8.1', 'KRaft', 'untestedStrimzi'],
  ['4.30.0', 'KRaft', 'untestedStrimzi'],
  ['', 'KRaft', 'untestedStrimzi'],
])('changes of Kafka "%s" with %s have the risk %s', async (version, mode, risk) => {
  const podAnnotations = { 'strimzi.io/kafka-version': version }
  const { find } = playNamespace({ ...BUSY, ...(mode === 'KRaft' && { variables: KRAFT }), podAnnotations })
  expect((await find()).supervisor.risk).toBe(risk)
})
