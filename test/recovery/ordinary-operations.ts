import { Random } from '../robot/random.js'

export const BROKERS = [1, 2, 3]

/** What an operator does to a healthy cluster. */
export type Operation =
  | { readonly kind: 'restart'; readonly broker: number }
  | { readonly kind: 'electPreferred' }
  /** Moves partition 0. */
  | { readonly kind: 'reassign'; readonly topic: string; readonly replicas: readonly number[] }
  /** Deletes the topic, and creates it again without records. */
  | { readonly kind: 'recreate'; readonly topic: string }

/**
 * Rolling restarts, with other operations between the restarts. Each round has every kind of operation.
 * @param movable topics that stay available with two replicas; @param disposable topics that no client needs
 */
export function ordinaryOperations(
  seed: number,
  rounds: number,
  movable: readonly string[],
  disposable: readonly string[],
): Operation[] {
  const random = new Random(seed)
  const move = (): Operation => ({
    kind: 'reassign',
    topic: random.pick(movable)!,
    replicas: random.shuffled(BROKERS).slice(0, random.between(2, 3)),
  })
  const round = (): Operation[] =>
    random.shuffled<Operation>([
      ...BROKERS.map((broker) => ({ kind: 'restart', broker }) as const),
      { kind: 'electPreferred' },
      { kind: 'electPreferred' },
      move(),
      move(),
      { kind: 'recreate', topic: random.pick(disposable)! },
    ])
  return Array.from({ length: rounds }, round).flat()
}
