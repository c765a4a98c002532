import { defineConfig } from 'vitest/config'
import { importingBuild } from './test/build.js'
import { FileOrder } from './test/ci/file-order.js'
import { MOCKING_FILES, SAMPLED_FILES } from './test/runs.js'
import { scratchInMemory } from './test/scratch.js'

// CONTRIBUTING.md names the command of each project. Real-broker files run one after the other: two cores.

/** How long `expect.poll` waits for a condition, in ms. One second, the default, is less than a machine with other work may need. */
const expect = { poll: { timeout: 30_000 } }

/** Of what was compared a message shows so many characters: the check keeps the messages alone. */
const chaiConfig = { truncateThreshold: 1_500 }

/** Against real brokers, servers and packages, command cases start the executable. Elsewhere they run in process. */
const EXECUTABLES = { TEST_EXECUTABLES: '1' }

/** Sources are transformed again only when they have changed. */
const TRANSFORM_CACHE = { fsModuleCache: true, fsModuleCachePath: '.cache/transformed' }

/** Goes with `importingBuild`. It turns the cache off, because a cached test would import the build of older sources. */
const ON_BUILD = { fsModuleCache: false, server: { deps: { external: [/\/test-builds\//] } } }

// A test that is not about supervisors does not wait for a protective stop to hold. Workers inherit this.
process.env.KAFKA_RECOVERY_HOLD_MS ??= '0'

const SCRATCH = scratchInMemory()

/** What the projects that need Node.js alone and run for each change have in common. */
const unit = {
  expect,
  chaiConfig,
  // One process for many files: loading the sources for each file again took half of the processor time.
  isolate: false,
  // Each worker loads all sources, so a third one on two cores only adds work.
  maxWorkers: 2,
  // Fewer collections of short-lived objects.
  execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=64'],
  ...TRANSFORM_CACHE,
  env: { FC_RUNS: process.env.FC_RUNS ?? '0.1', ...SCRATCH },
  setupFiles: ['test/seed.ts', 'test/restore-environment.ts'],
  include: ['test/**/*.test.ts', 'test/**/*.test.tsx'],
  // More than a wait for one thing on a screen: that one tells what it saw instead.
  testTimeout: 90_000,
  // Ending a pty's program can take as long as a test on a busy machine.
  hookTimeout: 90_000,
}
const slow = { ...unit, globalSetup: ['test/build.ts'], env: { ...unit.env, FC_RUNS: process.env.FC_RUNS ?? '0.25' } }
const SLOW_FILES = 'test/**/*.slow.test.ts'
const NOT_UNIT = ['test/real-brokers/**', 'test/guest/**', 'test/system/**', 'test/**/*.long.test.ts']

export default defineConfig({
  test: {
    sequence: { sequencer: FileOrder },
    projects: [
      // `quick`, `slow` and `slow-mocks` together, for running any of their files by name.
      { test: { ...unit, name: 'unit', globalSetup: ['test/build.ts'], exclude: NOT_UNIT } },
      {
        plugins: [importingBuild()],
        test: {
          ...unit,
          name: 'quick',
          ...ON_BUILD,
          globalSetup: ['test/build.ts'],
          exclude: [...NOT_UNIT, SLOW_FILES],
          env: { ...unit.env, TEST_SAMPLE: '1' },
        },
      },
      {
        plugins: [importingBuild()],
        test: { ...slow, name: 'slow', ...ON_BUILD, include: [SLOW_FILES, ...SAMPLED_FILES], exclude: MOCKING_FILES },
      },
      { test: { ...slow, name: 'slow-mocks', include: MOCKING_FILES } },
      {
        test: {
          name: 'long',
          expect,
          chaiConfig,
          globalSetup: ['test/build.ts'],
          include: ['test/**/*.long.test.ts'],
          isolate: false,
          setupFiles: ['test/restore-environment.ts'],
          ...TRANSFORM_CACHE,
          // Each waits for programs most of the time.
          maxWorkers: 3,
          testTimeout: 600_000,
          hookTimeout: 120_000,
        },
      },
      {
        plugins: [importingBuild()],
        test: {
          // Random runs of `unit`, forty times as many, and all cases of what runs some there.
          name: 'long-properties',
          expect,
          chaiConfig,
          isolate: false,
          ...ON_BUILD,
          globalSetup: ['test/build.ts'],
          env: { FC_RUNS: process.env.FC_RUNS ?? '4', ...SCRATCH },
          setupFiles: ['test/seed.ts', 'test/restore-environment.ts'],
          include: [
            'test/**/*.property.test.ts',
            'test/**/*.property.slow.test.ts',
            'test/disks/remedy/remedies.slow.test.ts',
            'test/safety/crash/damaged-journal.slow.test.ts',
            'test/safety/hostile/files.slow.test.ts',
            'test/kafka/replication/loss.test.ts',
            'test/election/apply/measured-loss.test.ts',
            'test/recovery/read/one-diagnosis.slow.test.ts',
            'test/recovery/capture/captured-cluster.slow.test.ts',
            'test/election/files/plan-file.test.ts',
            'test/simulator/invariants.test.ts',
          ],
          maxWorkers: 2,
          // After `long`, whose number of workers is another.
          sequence: { groupOrder: 1 },
          testTimeout: 600_000,
        },
      },
      {
        test: {
          name: 'kafka',
          expect,
          chaiConfig,
          env: EXECUTABLES,
          globalSetup: ['test/build.ts', 'test/real-brokers/harness/class-archive.ts'],
          // One process, so that files can hand a cluster on (test/real-brokers/harness/reused-cluster.ts).
          isolate: false,
          setupFiles: ['test/restore-environment.ts'],
          include: ['test/real-brokers/**/*.test.ts'],
          testTimeout: 900_000,
          hookTimeout: 600_000,
          fileParallelism: false,
          maxWorkers: 1,
        },
      },
      {
        test: {
          // Installed packages, a login over SSH, and a Kubernetes API server.
          name: 'system',
          expect,
          chaiConfig,
          env: EXECUTABLES,
          globalSetup: ['test/build.ts', 'test/system/packages/make.ts', 'test/guest/kubernetes/control-plane.ts'],
          include: ['test/system/**/*.test.ts'],
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          // Real systemd and Docker, or a real kubelet, in an emulated machine.
          name: 'guest',
          expect,
          chaiConfig,
          globalSetup: ['test/build.ts', 'test/guest/setup.ts'],
          include: ['test/guest/*.test.ts'],
          exclude: [process.env.GUEST_MACHINE === 'kubernetes' ? '**/{docker,systemd}-*.ts' : '**/kubernetes-*.ts'],
          disableConsoleIntercept: true,
          testTimeout: 2_400_000,
          hookTimeout: 300_000,
          fileParallelism: false,
        },
      },
      {
        test: {
          // These files measure or write something, and are run by name.
          name: 'tools',
          expect,
          chaiConfig,
          env: EXECUTABLES,
          globalSetup: ['test/build.ts'],
          include: [
            'test/bench/**/*.bench.ts',
            'test/docs/screenshots/*.shots.ts',
            'test/bench/soak/*.soak.ts',
            'test/contract/record.ts',
            'test/guest/by-hand.ts',
            'test/real-brokers/random/survey.ts',
          ],
          ...TRANSFORM_CACHE,
          disableConsoleIntercept: true,
          testTimeout: 900_000,
          hookTimeout: 600_000,
          fileParallelism: false,
        },
      },
    ],
  },
})
