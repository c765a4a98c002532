import { expect } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { documentOf, recovery } from '../../cli/harness.js'

/** `stop 1`, `elect`. */
export function stepName({ kind, broker }: StepJson): string {
  return broker === null ? kind : `${kind} ${broker}`
}

/** The steps of `status --json` that are still to be done. It gives them also while no broker answers. */
export async function openSteps(server: readonly string[]): Promise<StepJson[]> {
  const { steps }: { steps: StepJson[] } = documentOf(await recovery('status', '--json', ...server))
  return steps.filter(({ state }) => state !== 'done')
}

/** The names of the steps that stop, start or elect, in order. */
export function stopsAndStarts(steps: readonly StepJson[]): string[] {
  return steps.filter(({ kind }) => kind === 'stop' || kind === 'start' || kind === 'elect').map(stepName)
}

/** Other steps may come between the wanted ones. */
export function expectInOrder(names: readonly string[], ...wanted: readonly string[]): void {
  let from = 0
  for (const name of wanted) {
    from = names.indexOf(name, from) + 1
    expect(from, `${wanted.join(', ')} in this order among ${names.join(', ')}`).toBeGreaterThan(0)
  }
}

/** The partitions that the steps elect before this broker starts, by name. */
export function electedBeforeStart(
  steps: readonly Pick<StepJson, 'kind' | 'broker' | 'partitions'>[],
  broker: number,
): string[] {
  const start = steps.findIndex((step) => step.kind === 'start' && step.broker === broker)
  expect(start, `the start of broker ${broker}`).not.toBe(-1)
  const elections = steps.slice(0, start).filter(({ kind }) => kind === 'elect')
  return elections.flatMap(({ partitions }) => partitions.map(({ topic, partition }) => `${topic}-${partition}`)).sort()
}
