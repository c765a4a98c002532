import { expect } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { documentOf, recovery } from '../../cli/harness.js'
import type { TestCluster } from './cluster.js'
import { stepName } from './open-steps.js'

/**
 * Does the steps that `repair` lists until the broker has started, and returns their names. It stops and starts the
 * broker by hand, with `workOnDisk` in between, and accepts the risks of each step. A disk that is asked for is not given.
 */
export async function followRepair(
  kafka: TestCluster,
  broker: number,
  workOnDisk: () => Promise<void>,
): Promise<string[]> {
  const server = ['--bootstrap-server', kafka.bootstrapServers]
  const repair = (...args: readonly string[]) => recovery('repair', '--broker', String(broker), ...args, ...server)
  const taken: string[] = []
  for (;;) {
    const listed: StepJson[] = documentOf(await repair('--json')).steps
    const ready = listed.filter(({ state }) => state === 'ready')
    const step = ready.find((one) => stepName(one) === `start ${broker}`) ?? ready[0]!
    expect(taken.length, taken.join()).toBeLessThan(20)
    taken.push(stepName(step))
    if (step.kind === 'start') {
      expect(step.broker, step.title).toBe(broker)
      await workOnDisk()
      await kafka.broker(broker).start()
      return taken
    }
    if (step.kind === 'stop') {
      expect(step.broker, step.title).toBe(broker)
      await kafka.broker(broker).stop()
      await kafka.untilFenced(broker)
      continue
    }
    const confirmed = ['--yes', '--accept', step.accept.join()]
    const ran = await (step.kind === 'elect'
      ? repair('--run', 'elect', ...confirmed)
      : step.kind === 'declare'
        ? recovery('declare', '--broker', String(step.broker), '--disks', 'intact', ...server)
        : recovery('recover', '--step', step.id, ...confirmed, ...server))
    // `--run elect` goes on to the next election, which may have a further risk.
    expect(step.kind === 'elect' ? [0, 4] : [0], ran.stdout + ran.stderr).toContain(ran.exit)
  }
}
