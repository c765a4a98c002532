import type { StepJson } from '../../../src/cli/json/steps-json.js'
import type { Played } from '../played.js'

export const RECORDS = 900

const log = (logEndOffset: number) => ({
  logDir: '/data',
  logStartOffset: 0,
  logEndOffset,
  epochs: logEndOffset === 0 ? [] : [[0, 0]],
})

/** Each `emptied` broker runs, and last led one offline partition. The other brokers hold all records. */
export function emptiedScenario(ids: readonly number[], emptied: readonly number[], down: readonly number[] = []) {
  const logs = Object.fromEntries(ids.map((id) => [id, log(emptied.includes(id) ? 0 : RECORDS)]))
  return {
    clusterId: 'SIMULATED-emptied',
    brokers: ids.map((id) => ({
      id,
      logDirs: ['/data'],
      ...(emptied.includes(id) ? { disks: 'emptied' } : {}),
      ...(down.includes(id) ? { state: 'down' } : {}),
    })),
    topics: [
      {
        name: 'orders',
        config: { 'unclean.leader.election.enable': 'false' },
        partitions: emptied.map((id, partition) => {
          return { partition, assignment: ids, leader: -1, leaderEpoch: 4, isr: [], lastKnownElr: [id], logs }
        }),
      },
    ],
  }
}

export async function stepsOf({ run }: Played): Promise<StepJson[]> {
  const { steps } = JSON.parse((await run('status', '--json')).stdout) as { steps: StepJson[] }
  return steps.filter(({ state }) => state !== 'done')
}

/** The log ends of all replicas, without repeats. */
export function logEnds({ simulator }: Played): number[] {
  const logs = [...simulator.inspect().partitions()].flatMap((partition) => [...partition.logs.values()])
  return [...new Set(logs.map(({ logEndOffset }) => logEndOffset))]
}
