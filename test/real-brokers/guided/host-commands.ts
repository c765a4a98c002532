import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'

type Handlers = Readonly<Record<'stop' | 'start', (broker: number) => Promise<void>>>

const CALL = 'fetch(process.argv[1]).then((answer) => process.exit(answer.ok ? 0 : 1), () => process.exit(1))'

/**
 * Saves a profile with stop and start commands in a state folder. The brokers are children of the test, so each command
 * calls the test on loopback, and ends when its handler has.
 */
export async function saveProfile(
  home: string,
  name: string,
  servers: string,
  handlers: Handlers,
  more: object = {},
): Promise<void> {
  const server = createServer(({ url = '' }, response) => {
    const [, command, broker] = url.split('/')
    handlers[command === 'stop' ? 'stop' : 'start'](Number(broker)).then(
      () => response.end(),
      () => response.writeHead(500).end(),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close().closeAllConnections()
  })
  const { port } = server.address() as AddressInfo
  const call = (command: string): string[] => [
    process.execPath,
    '-e',
    CALL,
    `http://127.0.0.1:${port}/${command}/{broker}`,
  ]
  const profile = {
    ...more,
    bootstrapServers: servers,
    repair: { commands: { stop: call('stop'), start: call('start') } },
  }
  await writeFile(join(home, 'profiles.json'), JSON.stringify({ profiles: { [name]: profile } }), { mode: 0o600 })
}
