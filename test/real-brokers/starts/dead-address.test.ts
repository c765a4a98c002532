import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runMain } from '../../cli/run-main.js'
import { inMemory } from './environment.js'
import { SETUPS } from './setups.js'
import { Stand } from './stand.js'
import { format, start, Workload } from './written.js'

test.each(['3.9.2-broker-two-controller', '2.8.2-zookeeper-one'])(
  'on %s, {host} reaches a dead broker',
  async (name) => {
    const stand = await inMemory(() => Stand.open(SETUPS.find((one) => one.name === name)!, false))
    onTestFinished(() => stand.close())
    const { witness, controller } = stand.ports
    const run = (home: string, ...words: string[]) =>
      runMain('kafka-recovery', [...words, '--bootstrap-server', `127.0.0.1:${witness}`], {
        env: { KAFKA_RECOVERY_HOME: join(stand.folder, home) },
      })
    const inspect = async (home: string, ...words: string[]) => {
      const { stdout, stderr } = await run(
        home,
        'inspect',
        '--broker',
        '1',
        '--host-prefix',
        'env HOST={host}',
        ...words,
      )
      return stdout + stderr
    }
    const settings = ['--server-properties', stand.properties('{broker}')]
    appendFileSync(stand.properties(1), 'broker.session.timeout.ms=5000\n')
    await format(stand)
    await stand.startOthers()
    await start(stand)
    await new Workload(stand).create('orders')
    await run('earlier', 'status')
    await stand.jvm.ask('stop', 'node')
    await stand.untilAlone()
    if (stand.setup.role === 'zookeeper') {
      expect(await inspect('earlier', ...settings)).toContain('Kafka will start')
      expect(await inspect('fresh', ...settings)).toContain('--broker-endpoint 1=HOST:PORT')
      return
    }
    expect(await inspect('survivor', ...settings)).toContain('Kafka will start')
    const { stdout } = await run('controllers', 'status', '--json', '--bootstrap-controller', `127.0.0.1:${controller}`)
    expect(JSON.parse(stdout).cluster.brokers[0]).toMatchObject({ id: 1, host: '127.0.0.1', port: stand.ports.broker })
  },
)
