import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { saveProfile } from '../guided/host-commands.js'
import type { Operated } from '../guided/stage.js'
import type { TestBroker } from '../harness/broker.js'

const RESTART_MS = 100

/** A supervisor that the program does not know. It restarts each started node whenever that exits, until it is stopped. */
export function restartLoops(
  nodeOf: (id: number) => Pick<TestBroker, 'isRunning' | 'launch' | 'stop'>,
  everyMs = RESTART_MS,
) {
  const started = new Set<number>()
  const timer = setInterval(() => {
    for (const id of started) if (!nodeOf(id).isRunning) void nodeOf(id).launch()
  }, everyMs)
  onTestFinished(() => clearInterval(timer))
  return {
    end: () => started.clear(),
    async start(id: number) {
      started.add(id)
      await sleep(RESTART_MS)
    },
    stop(id: number) {
      started.delete(id)
      return nodeOf(id).stop()
    },
  }
}

/** The supervisor, and an operator whose profile reaches the hosts and has its stop and start commands. */
export async function underRestartLoops(stage: Operated) {
  const { kafka } = stage
  const supervisor = restartLoops((id) => kafka.broker(id))
  const robot = await stage.robot(['--profile', 'site'])
  const home = join(kafka.folder, 'broker{broker}')
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, supervisor, {
    hostPrefix: ['env'],
    serverProperties: join(home, 'server.properties'),
    serverLog: join(home, 'server.log'),
  })
  return { supervisor, robot }
}

/** Makes the stopped node exit at each start. */
export function damageCheckpoints({ logDirs }: TestBroker): void {
  for (const dir of logDirs) {
    for (const kind of ['replication', 'recovery-point'])
      writeFileSync(join(dir, `${kind}-offset-checkpoint`), Buffer.alloc(80))
  }
}
