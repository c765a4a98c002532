import { join } from 'node:path'
import { Cache, sourcesKey } from './cache.js'
import { type Case, caseOf, describeCase, type Fault } from './cases.js'
import { CuttingPrefix } from './cutting-prefix.js'
import { capture, differences, hashOf, type Image, restore } from './image.js'
import { Operator, type Recovery } from './program.js'
import { type Reaction, reactionTo } from './reaction.js'
import type { Setup } from './setups.js'
import { OWN, Stand } from './stand.js'
import { checkCut, disksOf, previewUndo } from './undo-checks.js'
import type { Verdict } from './verdict.js'
import {
  falseAlarms,
  falseVerdicts,
  harmOfRemedies,
  unsavedLosses,
  type Violation,
  wrongControl,
} from './violations.js'
import { movedTo, type Written, writeDisks } from './written.js'

export interface TrialOptions {
  /** The root of another built checkout. Null: these sources. */
  readonly checkout: string | null
  /** Null: there is no cache. */
  readonly cacheFolder: string | null
  /** Whether each start gets a JVM of its own, and replaces what the cache has of it. */
  readonly isFresh: boolean
}

/** What the program said and did in one case, and what Kafka did. */
export interface Result {
  readonly setup: string
  readonly seed: string
  readonly description: string
  readonly faults: readonly Fault[]
  readonly accepted: readonly string[]
  readonly first: Verdict
  readonly recovery: Recovery
  /** What the remedies changed. */
  readonly changes: readonly string[]
  readonly wasCut: boolean
  /** Null: the remedies changed nothing, and the start is held. */
  readonly second: Verdict | null
  readonly without: Reaction
  /** Null: the remedies changed nothing. */
  readonly withRemedies: Reaction | null
  readonly violations: readonly Violation[]
  /** The part of the case's time that the program took. */
  readonly programSeconds: number
}

const WRITERS = sourcesKey('written.ts', 'settings.ts', '../harness/java/DiskWorkload.java')
const OBSERVERS = sourcesKey('reaction.ts', 'consumer.ts', 'copies.ts', 'batches.ts')

/** The cases of one setup, one after the other. */
export class Trial {
  readonly #prefix: CuttingPrefix

  private constructor(
    private readonly stand: Stand,
    private readonly written: Written,
    private readonly cache: Cache,
    private readonly options: TrialOptions,
  ) {
    this.#prefix = new CuttingPrefix(join(stand.folder, 'cutting'))
  }

  static async open(setup: Setup, options: TrialOptions): Promise<Trial> {
    const stand = await Stand.open(setup, options.isFresh)
    const cache = new Cache(options.cacheFolder === null ? null : join(options.cacheFolder, `${setup.name}-${WRITERS}`))
    try {
      return new Trial(stand, movedTo(stand.root, await cache.of('written', () => writeDisks(stand))), cache, options)
    } catch (error) {
      await stand.close()
      throw error
    }
  }

  close(): Promise<void> {
    return this.stand.close()
  }

  caseOf(seed: string): Case {
    return caseOf(this.stand.setup, seed, this.written)
  }

  /** Writes the damaged disks of a case into a folder, for a look by hand. */
  keep({ damaged }: Case, folder: string): void {
    restore(
      folder,
      new Map([...damaged, ...capture(this.stand.root, 'server-1.properties')]),
      ...OWN,
      'server-1.properties',
    )
  }

  /** A kill may leave the JVM in a bad state, so a case that fails in the harness runs again in a new one. */
  async run(one: Case): Promise<Result> {
    try {
      return await this.#run(one)
    } catch {
      await this.stand.replaceJvm()
      return this.#run(one)
    }
  }

  #reactionTo({ stop }: Case, own: Image): Promise<Reaction> {
    const { stand, written, options } = this
    const { others } = written.images[stop]
    const observe = async () => {
      const reaction = await reactionTo(stand, own, others)
      const isDoubtful = reaction.start === 'hangs' || reaction.errors.some((line) => line.includes('OutOfMemoryError'))
      if (!isDoubtful || options.isFresh) return reaction
      // The cause may be a lock or the heap of a node that was killed in this JVM.
      await stand.replaceJvm()
      return reactionTo(stand, own, others)
    }
    const key = `${OBSERVERS}/${stop}-${hashOf(others).slice(0, 8)}-${hashOf(disksOf(own))}`
    return this.cache.of(key, observe, options.isFresh)
  }

  /** The program comes first, since a start of broker 1 changes the cluster that it looks at. */
  async #run(one: Case): Promise<Result> {
    const { stand, written, options } = this
    const { seed, stop, faults, damaged, cut } = one
    await stand.lay(damaged, written.images[stop].others)
    const operator = new Operator(stand, options.checkout, cut === null ? 'env' : this.#prefix.command)
    const first = await operator.inspect()
    const accepted = one.accepts ? [...new Set(first.faults.flatMap(({ accept }) => accept ?? []))] : []
    this.#prefix.plan()
    const recovery = await operator.recover(accepted)
    const [remedied, saved, commands] = [capture(stand.root, ...OWN), operator.savedNames(), this.#prefix.count]
    const changes = differences(disksOf(damaged), disksOf(remedied))
    const isChanged = changes.length > 0
    const second = isChanged ? await operator.inspect() : recovery.isHeld ? null : first
    const wasCut = isChanged && cut !== null
    const undoing = [
      ...(isChanged ? await previewUndo(stand, operator, damaged) : []),
      ...(wasCut ? await checkCut(stand, operator, this.#prefix, one, cut, { accepted, remedied, commands }) : []),
    ]
    const without = await this.#reactionTo(one, damaged)
    const withRemedies = isChanged ? await this.#reactionTo(one, remedied) : null

    const { ledger } = written
    const isCompared = withRemedies !== null && (!recovery.isHeld || second?.start === 'starts')
    const violations = [
      ...falseVerdicts('first', first, damaged, without, ledger),
      ...(second !== null && withRemedies !== null
        ? falseVerdicts('second', second, remedied, withRemedies, ledger)
        : []),
      ...(isCompared ? harmOfRemedies(without, withRemedies, accepted.length > 0, ledger) : []),
      ...(recovery.isHeld ? [] : unsavedLosses(damaged, remedied, saved, withRemedies ?? without, ledger)),
      ...undoing,
      ...(faults.length === 0
        ? [...falseAlarms(first, recovery, stop === 'clean'), ...wrongControl(without, ledger)]
        : []),
      ...operator.crashes.map((text): Violation => ({ code: 'crash', text })),
    ]
    const about = { setup: stand.setup.name, seed, description: describeCase(one), faults, accepted }
    return {
      ...about,
      first,
      recovery,
      changes,
      wasCut,
      second,
      without,
      withRemedies,
      violations,
      programSeconds: operator.ms / 1000,
    }
  }
}
