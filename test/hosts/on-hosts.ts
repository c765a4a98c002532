import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { played } from '../cli/played.js'
import type { Disk } from './faults.js'

export const logOn = (logDir: string, logEndOffset: number) => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0]],
})

/** Broker 1 led both partitions last, and holds more than broker 2, which runs. */
export const OUTAGE = {
  clusterId: 'SIMULATED-hosts',
  brokers: [
    { id: 1, state: 'down', logDirs: ['/a', '/b'] },
    { id: 2, logDirs: ['/a'] },
  ],
  topics: [
    {
      name: 'orders',
      partitions: ['/b', '/a'].map((logDir, partition) => ({
        partition,
        assignment: [1, 2],
        leader: -1,
        leaderEpoch: 1,
        isr: [1],
        logs: { 1: logOn(logDir, 90), 2: logOn('/a', 60) },
      })),
    },
  ],
}

/** The hash of every file below a folder, by its path. */
export function contentsOf(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()
  const hashOf = (path: string) =>
    statSync(path).isDirectory() ? 'folder' : createHash('sha256').update(readFileSync(path)).digest('hex')
  return Object.fromEntries(names.map((name) => [name, hashOf(join(folder, name))]))
}

export async function onHosts(scenario: object = OUTAGE, prefix = ['env']) {
  const night = await played(scenario)
  const host = join(night.folder, 'host-1')
  const disk: Disk = { a: join(host, 'a'), b: join(host, 'b'), log: 'orders-0' }
  for (const dir of ['a', 'b']) await night.simulator.writeDisk(1, `/${dir}`, join(host, dir))
  mkdirSync(join(disk.a, '__cluster_metadata-0'), { recursive: true })
  writeFileSync(join(host, 'server.properties'), `process.roles=broker\nlog.dirs=${disk.a},${disk.b}\n`)
  writeFileSync(join(host, 'server.log'), '')
  const hosts = [
    ...['--host-prefix', JSON.stringify(prefix)],
    ...['--server-properties', join(night.folder, 'host-{broker}', 'server.properties')],
    ...['--server-log', join(night.folder, 'host-{broker}', 'server.log')],
  ]
  const run = (...args: string[]) => night.run(...args, ...hosts)
  const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).stdout)
  const open = async () =>
    (await json('status')).steps
      .filter(({ state }: { state: string }) => state !== 'done')
      .map(({ id }: { id: string }) => id)
  const dirs = () => [contentsOf(disk.a), contentsOf(disk.b)]
  const remedyFolder = () => {
    const salvages = join(night.folder, 'home', 'salvages')
    return join(salvages, readdirSync(salvages).find((name) => name.startsWith('remedy-'))!)
  }
  return { night, host, disk, hosts, run, json, open, dirs, remedyFolder }
}
