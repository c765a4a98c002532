import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa, type Options } from 'execa'
import { onTestFinished, vi } from 'vitest'
import { checkScenario } from '../../src/simulator/scenario.js'
import type { SimulatorOptions } from '../../src/simulator/simulator.js'
import { start } from '../simulator/client.js'
import { type Files, readFiles, sha256 } from './files.js'
import type { ClusterEvent } from './recording.js'

/** The settings with which the stories reach the brokers' hosts. Every host is this machine. */
export const HOST_SETTINGS = {
  hostPrefix: ['env'],
  serverProperties: '$WORK/hosts/{broker}/server.properties',
  serverLog: '$WORK/hosts/{broker}/server.log',
}

/** A look counts only under the settings that have this hash, and the settings name the scratch folder. */
function hostsKey(work: string): string {
  return sha256(JSON.stringify(HOST_SETTINGS).replaceAll('$WORK', work)).slice(0, 16)
}

/** A simulated cluster, a scratch folder and an environment that last for one test. */
export async function setStage(scenario: object, env: Readonly<Record<string, string>>, options?: SimulatorOptions) {
  const simulator = await start(checkScenario(scenario, 'recorded scenario'), options)
  const work = mkdtempSync(join(tmpdir(), 'contract-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(work, { recursive: true, force: true })
  })
  const placeholders: [string, string][] = [
    ['$WORK', work],
    ['$SERVERS', simulator.bootstrapServers],
    ...[...simulator.ports].map(([id, port]): [string, string] => [`$BROKER(${id})`, `127.0.0.1:${port}`]),
    ['"host":"$HOST"', `"host":"${hostname()}"`],
    ['$HOSTS_KEY', hostsKey(work)],
    // Still a number, and that of no socket.
    ...[...simulator.ports].map(([id, port]): [string, string] => [`"port":-${id},`, `"port":${port},`]),
  ]
  const fill = (text: string) => placeholders.reduce((result, [name, value]) => result.replaceAll(name, value), text)
  const variables = { KAFKA_RECOVERY_HOME: '$WORK/home', SUDO_USER: 'operator', ...env }
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, fill(value))
  return {
    simulator,
    work,
    fill,
    /** The reverse of `fill`. The other boot id marks a journal's process as dead on every machine. */
    anonymize: (text: string) =>
      placeholders
        .reduce((result, [name, value]) => result.replaceAll(value, name), text)
        .replace(/"bootId":"[^"]*"/g, '"bootId":"an earlier boot"'),
    async apply(event: ClusterEvent): Promise<void> {
      if (!('startFrom' in event)) return simulator.apply(event)
      const [broker, logDir, folder] = event.startFrom
      await simulator.loadDisk(broker, logDir, fill(folder))
      await simulator.apply({ brokerUp: broker })
    },
    segments: () =>
      Object.fromEntries(
        readdirSync(work, { recursive: true, encoding: 'utf8' })
          .filter((path) => /^disks\/\d+\/.*\.log$/.test(path))
          .map((path) => [path, sha256(readFileSync(join(work, path)))]),
      ),
    logDirs: (): Files =>
      Object.fromEntries(Object.entries(readFiles(work, String)).filter(([path]) => /^disks\/\d+\//.test(path))),
    words: (line: string) => wordsOf(line).map(fill),
    cluster: () =>
      [...simulator.inspect().partitions()].map(
        ({ topic, partition, leader, replicas, logs }) =>
          `${topic}-${partition} leader ${leader} of ${replicas} ends at ${logs.get(leader)?.logEndOffset ?? '?'}`,
      ),
  }
}

/** Splits a command line at spaces outside of single quotes. */
export function wordsOf(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word)
}

/** Starts an executable of the package in `root`. `simulate` runs until a signal, so it gets one after its document. */
export function startExecutable(
  root: string,
  [program, ...args]: readonly string[],
  options: Pick<Options, 'env' | 'detached'> = {},
) {
  const child = execa(process.execPath, [join(root, 'bin', `${program}.js`), ...args], {
    ...options,
    reject: false,
    stdin: 'ignore',
  })
  if (args[0] === 'simulate') child.stdout.once('data', () => child.kill('SIGTERM'))
  return child
}

/** The last document: a watch prints one for each line. */
export function lastDocument(stdout: string): unknown {
  return JSON.parse(stdout.split('\n').at(-1) ?? '')
}
