/**
 * Broker 1 led last and was killed; 2 is up with less, 3 is down with still less. Topics `orders` and `audit` allow unclean elections, `kept` does not.
 */
export function uncleanNight({
  topics = ['orders', 'audit'],
  more = {},
}: {
  readonly topics?: readonly string[]
  readonly more?: object
} = {}): object {
  const log = (end: number) => ({ logDir: '/data/a', logStartOffset: 0, logEndOffset: end, epochs: [[0, 0]] })
  return {
    clusterId: 'SIMULATED-unclean',
    brokers: [
      { id: 1, state: 'down', stopped: 'kill', logDirs: ['/data/a'] },
      { id: 2, state: 'up', logDirs: ['/data/a'] },
      { id: 3, state: 'down', logDirs: ['/data/a'] },
    ],
    topics: ['orders', 'audit', 'kept'].map((name) => ({
      name,
      config: { 'unclean.leader.election.enable': String(topics.includes(name)) },
      partitions: [0, 1].map((partition) => ({
        partition,
        assignment: [3, 1, 2],
        leader: -1,
        leaderEpoch: 1,
        elr: [1],
        lastKnownElr: [1],
        logs: { 1: log(15), 2: log(13), 3: log(10) },
      })),
    })),
    ...more,
  }
}
