import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { STARTS_PROGRAMS } from './test/starts-programs.js'

// One command for each project: `npm test` needs Node alone, `test:fast` is the part of it that starts no program, `test:long` is
// what takes longer, `test:kafka` starts real brokers (Java and Maven), `test:ssh` a real sshd (root, and Debian's openssh-server and tmux),
// `test:packages` makes and installs packages (root),
// `soak` leaves the console open for 20 minutes.
// Real-broker files run one after the other: two cores. `screenshots` is no test: it makes the pictures of screenshots/.

/** How long `expect.poll` waits for a condition, in ms. One second, the default, is less than a machine with other work may need. */
const expect = { poll: { timeout: 30_000 } }

/** Of what was compared a message shows so many characters: the check keeps the messages alone. */
const chaiConfig = { truncateThreshold: 1_500 }

/** Against real brokers, servers and packages, command cases start the executable. Elsewhere they run in process. */
const EXECUTABLES = { TEST_EXECUTABLES: '1' }

/** These take minutes each. On a clean checkout Vitest knows no times, and the one that came last kept a single worker busy for six minutes. */
const LONGEST = ['crash/kill', 'faults/campaign', 'secrets/secrets', 'terminal/fuzz', 'guide/robot']

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification) => {
      const index = LONGEST.findIndex((name) => moduleId.endsWith(`${name}.long.test.ts`))
      return index === -1 ? LONGEST.length : index
    }
    return (await super.sort(files)).sort((a, b) => place(a) - place(b))
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          name: 'unit',
          expect,
          chaiConfig,
          // One process for many files: loading the sources for each file again took half of the processor time.
          isolate: false,
          env: { FC_RUNS: process.env.FC_RUNS ?? '0.25' },
          globalSetup: ['test/build.ts'],
          setupFiles: ['test/seed.ts'],
          include: ['test/**/*.test.ts', 'test/**/*.test.tsx'],
          exclude: ['test/kafka/**', 'test/packages/**', 'test/ssh/**', 'test/**/*.long.test.ts'],
          // More than a wait for one thing on a screen: that one tells what it saw instead.
          testTimeout: 90_000,
          // Ending a pty's program can take as long as a test on a busy machine: the default of 10 s failed there once.
          hookTimeout: 90_000,
          // Most of them wait for programs that they have started: one more than there are cores keeps two busy.
          maxWorkers: 3,
        },
      },
      {
        test: {
          // A part of `unit`: what needs no program, and so no build.
          name: 'fast',
          expect,
          chaiConfig,
          isolate: false,
          env: { FC_RUNS: process.env.FC_RUNS ?? '0.25' },
          setupFiles: ['test/seed.ts'],
          include: ['test/**/*.test.ts', 'test/**/*.test.tsx'],
          exclude: ['test/kafka/**', 'test/packages/**', 'test/ssh/**', 'test/**/*.long.test.ts', ...STARTS_PROGRAMS],
          maxWorkers: 2,
          testTimeout: 90_000,
        },
      },
      {
        test: {
          name: 'long',
          expect,
          chaiConfig,
          globalSetup: ['test/build.ts'],
          include: ['test/**/*.long.test.ts'],
          // As above; each waits for programs most of the time.
          maxWorkers: 3,
          testTimeout: 600_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          // Random runs of `unit`, sixteen times as many, and all cases of what runs some there.
          name: 'long-properties',
          expect,
          chaiConfig,
          isolate: false,
          env: { FC_RUNS: process.env.FC_RUNS ?? '4' },
          setupFiles: ['test/seed.ts'],
          include: [
            'test/**/*.property.test.ts',
            'test/console/screens/compare-empty.test.ts',
            'test/console/screens/views.test.ts',
            'test/crash/damaged-journal.test.ts',
            'test/hostile/files.test.ts',
            'test/recovery/planning/loss.test.ts',
            'test/recovery/apply/measured-loss.test.ts',
            'test/recovery/use-cases/one-diagnosis.test.ts',
            'test/rehearsal/capture/captured-cluster.test.ts',
            'test/repair/both-front-ends.test.ts',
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
          globalSetup: ['test/build.ts', 'test/kafka/harness/class-archive.ts'],
          include: ['test/kafka/**/*.test.ts'],
          testTimeout: 900_000,
          hookTimeout: 600_000,
          fileParallelism: false,
          maxWorkers: 1,
        },
      },
      {
        test: {
          // Every release line of Kafka that is supported; writes docs/compatibility.md.
          name: 'kafka-all',
          expect,
          chaiConfig,
          env: { ...EXECUTABLES, KAFKA_LINES: process.env.KAFKA_LINES ?? 'all' },
          globalSetup: ['test/build.ts', 'test/kafka/harness/class-archive.ts'],
          // Some lines that were asked for by name renew their rows alone.
          include: [
            'test/kafka/versions.test.ts',
            ...(process.env.KAFKA_LINES === undefined ? ['test/kafka/log-start.test.ts'] : []),
          ],
          testTimeout: 900_000,
          hookTimeout: 600_000,
          fileParallelism: false,
          maxWorkers: 1,
        },
      },
      {
        test: {
          name: 'ssh',
          expect,
          chaiConfig,
          env: EXECUTABLES,
          globalSetup: ['test/build.ts'],
          include: ['test/ssh/**/*.test.ts'],
          testTimeout: 120_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'packages',
          expect,
          chaiConfig,
          env: EXECUTABLES,
          globalSetup: ['test/packages/make.ts'],
          include: ['test/packages/*.test.ts'],
          testTimeout: 300_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          // Writes a file of test/contract/releases/: see CONTRIBUTING.md.
          name: 'record-contract',
          include: ['test/contract/record.ts'],
          testTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'soak',
          expect,
          chaiConfig,
          globalSetup: ['test/build.ts'],
          include: ['test/soak/*.soak.ts'],
        },
      },
      {
        test: {
          name: 'bench-paint',
          include: ['test/bench/console-paint.bench.ts'],
          testTimeout: 900_000,
        },
      },
      {
        test: {
          name: 'bench-kafka',
          expect,
          chaiConfig,
          env: EXECUTABLES,
          globalSetup: ['test/build.ts'],
          include: ['test/bench/kafka/*.bench.ts'],
        },
      },
      {
        test: {
          name: 'screenshots',
          expect,
          chaiConfig,
          globalSetup: ['test/build.ts'],
          include: ['test/screenshots/*.shots.ts'],
          testTimeout: 120_000,
          fileParallelism: false,
        },
      },
    ],
  },
})
