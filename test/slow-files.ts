/**
 * Tests that need Node.js alone and take seconds each. `npm test` leaves them out, and has quicker tests of the same
 * folders. `npm run test:slow` runs them, and `.ci/run` runs both for each change.
 */
export const SLOW_FILES: readonly string[] = [
  'test/cli/commands/incident.test.ts',
  'test/cli/commands/recover.test.ts',
  'test/cli/commands/status.test.ts',
  'test/cli/options/given-options.test.ts',
  'test/cluster/fetch-records.test.ts',
  'test/cluster/replica-log-info.test.ts',
  'test/cluster/throttled.test.ts',
  'test/config/tls-settings.test.ts',
  'test/console/app/palette.test.ts',
  'test/console/keys/hints.test.ts',
  'test/console/screens/recovery.test.ts',
  'test/console/screens/views.test.ts',
  'test/crash/cluster-store.test.ts',
  'test/faults/campaign.test.ts',
  'test/faults/over-tcp.test.ts',
  'test/guide/oracle.test.ts',
  'test/guide/requests.test.ts',
  'test/hostile/broker.test.ts',
  'test/hostile/files.test.ts',
  'test/hostile/messages.test.ts',
  'test/hostile/shown-names.test.ts',
  'test/lib/limits.test.ts',
  'test/recovery/apply/during-reassignment.test.ts',
  'test/recovery/confirm/both-front-ends.test.ts',
  'test/recovery/live/racing-reads.property.test.ts',
  'test/recovery/missing-brokers/advice-on-simulator.test.ts',
  'test/recovery/missing-brokers/never-written.property.test.ts',
  'test/recovery/missing-brokers/unread-disks.test.ts',
  'test/recovery/use-cases/read-consumer-impact.test.ts',
  'test/rehearsal/capture/captured-cluster.test.ts',
  'test/repair/both-front-ends.test.ts',
  'test/repair/note-seen.test.ts',
  'test/salvage/log-dir/damaged-disk.test.ts',
  'test/salvage/produce/elections.property.test.ts',
  'test/salvage/produce/history.property.test.ts',
  'test/salvage/produce/history.test.ts',
  'test/salvage/take/folder.test.ts',
  'test/salvage/take/simulated-brokers.test.ts',
  'test/secrets/logins.test.ts',
  'test/terminal/demo.test.ts',
]

/** `npm test` runs fewer cases of these than `npm run test:slow`. */
export const SAMPLED_FILES: readonly string[] = ['test/contract/releases.test.ts', 'test/guide/robot.property.test.ts']
