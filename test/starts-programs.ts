/**
 * Tests that start programs, or import a helper that does: `npm run test:fast` leaves them out.
 * Held by test/architecture/fast-tests.test.ts.
 */
export const STARTS_PROGRAMS: readonly string[] = [
  'test/cli/**',
  'test/contract/**',
  'test/terminal/**',
  'test/crash/**',
  'test/hostile/broker.test.ts',
  'test/hostile/shown-names.test.ts',
  'test/secrets/**',
  'test/hosts/cut-remedy.property.test.ts',
  'test/salvage/inspection/diagnose.test.ts',
  'test/cluster/designated-refused.test.ts',
  'test/console/applying/runs.test.ts',
  'test/console/applying/save-first.test.ts',
  'test/console/screens/compare.test.ts',
  'test/recovery/auto.test.ts',
  'test/election/journal/process-table.test.ts',
  'test/election/runbook/guard-script.test.ts',
  'test/repair/use-cases/read-repair.test.ts',
  'test/repair/use-cases/run-repair-command.test.ts',
]
