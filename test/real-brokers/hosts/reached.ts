import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { type SshServer, startSshServer } from '../../system/ssh/ssh-server.js'
import { saveProfile } from '../guided/host-commands.js'
import type { Robot } from '../guided/robot.js'
import type { Operated } from '../guided/stage.js'

/** The brokers' user, who is neither root nor the login. */
export const BROKER_USER = 65_534

export type OperatorOverSsh = (
  stage: Operated,
  withControllers?: boolean,
  beforeStart?: (id: number) => void,
) => Promise<Robot>

/** Gives the suite an sshd, and makes operators who reach the hosts through it and whose profile stops and starts brokers. */
export function operatorsOverSsh(): OperatorOverSsh {
  let ssh: SshServer
  beforeAll(async () => {
    ssh = await startSshServer()
  })
  afterAll(() => ssh?.stop())
  return async (stage, withControllers = false, beforeStart = () => {}) => {
    const { kafka } = stage
    const robot = await stage.robot(['--profile', 'site'])
    const handlers = {
      stop: (id: number) => kafka.broker(id).stop(),
      async start(id: number) {
        beforeStart(id)
        await kafka.broker(id).launch()
      },
    }
    // Nothing tells the id of an only node that is down, so its paths have no placeholder.
    const isOnlyNode = kafka.controllers.length === 0 && kafka.brokers.length === 1
    const home = join(kafka.folder, isOnlyNode ? 'broker1' : 'broker{broker}')
    await saveProfile(robot.home, 'site', kafka.bootstrapServers, handlers, {
      ...(withControllers && { bootstrapControllers: kafka.bootstrapControllers }),
      hostPrefix: ssh.prefix,
      serverProperties: join(home, 'server.properties'),
      serverLog: join(home, 'server.log'),
    })
    return robot
  }
}

/** The kinds of the steps that the incident has had. */
export async function kindsDone(robot: Robot): Promise<string[]> {
  const { steps } = JSON.parse(await robot.succeed('status', '--json'))
  return steps.map(({ kind }: { kind: string }) => kind)
}
