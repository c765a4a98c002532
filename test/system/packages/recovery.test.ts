import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, inject, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'
import { leaveTwoBehind } from '../../real-brokers/harness/diverge.js'
import { reusedCluster } from '../../real-brokers/harness/reused-cluster.js'
import { installGlobally, repositoryAt } from './install.js'

// Proves: each package, installed outside the checkout, recovers real brokers.

const folder = ownFolder()
const { executable, npm: archive } = inject('packages')

async function byNpm(source: string, prefix: string): Promise<string> {
  await installGlobally(source, prefix)
  return join(prefix, 'bin/kafka-recovery')
}

/** Each installs the program at a new path, and returns its command. */
const INSTALLS: Record<string, (path: string) => Promise<string>> = {
  archive: (path) => byNpm(archive, path),
  git: async (path) => byNpm(await repositoryAt(`${path}.git`), path),
  executable: (path) => copyFile(executable, path).then(() => path),
}

test.for(Object.keys(INSTALLS))('the program elects the best log (%s)', { timeout: 600_000 }, async (name) => {
  const program = await INSTALLS[name]!(folder.path(name))
  const kafka = await reusedCluster()
  // Broker 1 led last and is lost. Kafka's own election would take broker 3, which has fewer records than broker 2.
  const [partition] = await leaveTwoBehind(kafka, [{ name, assignment: [[1, 3, 2]] }])

  const answers = ['--yes', '--disks', '1=gone', '--accept', 'betterMissing']
  const { exitCode, all } = await execa(
    program,
    ['recover', ...answers, '--bootstrap-server', kafka.bootstrapServers],
    {
      cwd: folder.path(''),
      env: { KAFKA_RECOVERY_HOME: folder.path(`${name}-home`) },
      stdin: 'ignore',
      all: true,
      reject: false,
    },
  )
  expect(exitCode, all).toBe(0)
  expect((await kafka.consume(name, 0)).map(({ value }) => value)).toEqual(partition!.logs.get(2))
})
