import { type Played, played, unwrapped } from './played.js'

export const ACCEPT = ['--accept', 'committedLoss,betterMissing,contested']
export const RECOVER = ['recover', '--yes', ...ACCEPT]

/** A committed log. `epochs` gives the first offset of each epoch. */
export function logTo(logEndOffset: number, epochs: Record<number, number> = { 0: 0 }, more: object = {}) {
  const history = Object.entries(epochs).map(([epoch, start]) => [Number(epoch), start])
  return { logDir: '/d', logStartOffset: 0, logEndOffset, highWatermark: logEndOffset, epochs: history, ...more }
}

export interface OnePartition extends Played {
  json(...args: string[]): Promise<ReturnType<typeof JSON.parse>>
  /** Both streams, on one line. */
  text(...args: string[]): Promise<string>
}

/** By default t-0 is offline, and its last leader, broker 3, was killed. `down` says how brokers have stopped. */
export async function onePartition(
  logs: Record<number, object>,
  {
    config = {},
    state = {},
    down = { 3: 'kill' } as Record<number, string>,
    brokers = [1, 2, 3],
    reachesHosts = false,
  } = {},
): Promise<OnePartition> {
  const assignment = Object.keys(logs).map(Number)
  const partition = { partition: 0, assignment, leader: -1, leaderEpoch: 6, isr: [], elr: [3], lastKnownElr: [3], logs }
  const night = await played({
    clusterId: 'SIMULATED-one',
    brokers: brokers.map((id) => ({
      id,
      logDirs: ['/d'],
      ...(id in down && { state: 'down', stopped: down[id], ...(reachesHosts && { startFaults: [] }) }),
    })),
    topics: [{ name: 't', config, partitions: [{ ...partition, ...state }] }],
  })
  return {
    ...night,
    json: async (...args) => JSON.parse((await night.run(...args, '--json')).stdout),
    text: (...args) => night.run(...args).then(({ stdout, stderr }) => unwrapped(`${stdout} ${stderr}`)),
  }
}
