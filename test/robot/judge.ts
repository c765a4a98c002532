import { type Cost, compareCosts, costText, decidingKind, FREE, lossName } from './cost.js'
import { type Incident, played } from './incident.js'
import { type LookAlike, lookAlikes, unreadDisks } from './look-alikes.js'
import type { Failure, OpenProgram } from './program.js'
import { type Outcome, runRobot } from './robot.js'
import { runRunbook } from './runbook.js'
import { Search } from './search.js'
import type { Move, World } from './world.js'

/** Another way to recover the same incident. */
interface Rival {
  readonly cost: Cost
  readonly story: readonly string[]
  costIn(other: Other): Promise<Cost> | Cost
  /** Whether it lets an empty log lead over records. No step may risk that, even if they are saved. */
  wipesIn?(other: Other): boolean
  /** An outage that it causes on a guess, which the guide declines. */
  readonly guess?: string | null
}

/** A look-alike, with what is worked out about it on demand. */
interface Other extends LookAlike {
  readonly search: Search
  robot?: Cost
}

const SOURCES = {
  mountsIntact: 'paths',
  inspects: 'inspections',
  readsControllers: 'controllers',
  reachesHosts: 'hosts',
} as const

/**
 * Recovers an incident, and compares the cost with that of other ways. No two ways would meet the same mishaps and
 * writes, so the comparison is made on a second recovery without them.
 */
export async function judge(incident: Incident, open: OpenProgram): Promise<Outcome> {
  const live = await runRobot(incident, open)
  const calm = await calmed(incident)
  const isSameStart = calm.history.length === incident.history.length
  const wasUndisturbed = isSameStart && live.mishaps.every((kind) => kind === 'supervisor')
  const robot = isSameStart && live.mishaps.length === 0 && !incident.hasProducers ? live : await runRobot(calm, open)
  const trial = new Trial(calm, await played(calm), open, robot.cost)
  if (compareCosts(robot.cost, FREE) > 0) await trial.run()
  if (wasUndisturbed && compareCosts(live.cost, robot.cost) > 0) {
    trial.failures.push({
      kind: 'worse under producers and supervisors',
      detail: `${costText(live.cost)}, against ${costText(robot.cost)}`,
    })
  }
  const isNew = ({ kind }: Failure) => !live.failures.some((failure) => failure.kind === kind)
  const story = [
    live.story,
    ...(robot === live
      ? []
      : ['', 'WITHOUT MISHAPS AND PRODUCERS', robot.story.replace(/^.*?(?=the recovery b)/s, '')]),
    ...trial.story,
    ...trial.failures.map(({ kind, detail }) => `FAILED ${kind}: ${detail}`),
  ]
  return {
    ...live,
    failures: [...live.failures, ...robot.failures.filter(isNew), ...trial.failures],
    cheaper: trial.cheaper,
    story: story.join('\n'),
  }
}

/** Without mishaps, producers and supervisors. A disk that the operator will call emptied loses what it has copied since. */
export async function calmed(incident: Incident): Promise<Incident> {
  const world = await played(incident)
  const wipes = world.disks
    .filter((disk) => !world.broker(disk.broker).isUp && world.fateOf(disk) === 'emptied')
    .filter((disk) => world.replicasOn(disk).some(({ log }) => log.logEndOffset > 0))
    .map(({ broker, path }): Move => ({ replaceLogDir: { broker, path } }))
  return { ...incident, history: [...incident.history, ...wipes], mishaps: [], hasProducers: false, supervised: [] }
}

class Trial {
  readonly failures: Failure[] = []
  readonly cheaper: string[] = []
  readonly story: string[] = []
  #others: readonly Other[] | undefined

  constructor(
    private readonly incident: Incident,
    private readonly world: World,
    private readonly open: OpenProgram,
    private readonly cost: Cost,
  ) {}

  async run(): Promise<void> {
    const { incident, open } = this
    const search = new Search(this.world, incident)
    await this.#againstSearch(search)
    const costIn = async (other: Other) => (await runRunbook(other.incident)).cost
    await this.#against('the runbook', [{ ...(await runRunbook(incident)), costIn }])
    for (const [key, source] of Object.entries(SOURCES) as [keyof typeof SOURCES, string][]) {
      // Only the controllers answer while every broker is down.
      if (!incident[key] || (key === 'readsControllers' && !this.world.brokers.some(({ isUp }) => isUp))) continue
      const run = (known: Incident) => runRobot({ ...known, [key]: false }, open)
      const { cost, story } = await run(incident)
      const steps = story.split('\n').filter((line) => line.startsWith('step '))
      const rival = { cost, story: steps, costIn: async (other: Other) => (await run(other.incident)).cost }
      const name = `the robot without ${source}`
      // To beat the cheapest order it has done what no order may: a false alarm has stopped a healthy leader.
      const isAccident = compareCosts(cost, this.cost) < 0 && compareCosts(this.cost, search.cheapest().cost) <= 0
      if (isAccident) this.#excuse(`${name}, by a needless stop`, this.#told(name, rival))
      else await this.#against(name, [rival])
    }
  }

  async #againstSearch(search: Search): Promise<void> {
    const cheapest = search.cheapest()
    if (compareCosts(cheapest.cost, this.cost) >= 0) return
    if (unreadDisks(this.world, this.incident).length === 0) {
      this.#fail('the cheapest order', { cost: cheapest.cost, story: search.describe(cheapest) })
      return
    }
    const searches = (await this.#lookAlikes()).map((other) => other.search)
    const rivals = search.blindOrders(this.cost, searches).map((order) => ({
      cost: order.cost,
      story: search.describe(order),
      costIn: (other: Other) => other.search.costOf(order),
      wipesIn: (other: Other) => other.search.wipesOf(order) > other.search.wipesOf(other.search.cheapest()),
      guess: search.guessIn(order),
    }))
    await this.#against('an order without hidden facts', rivals)
  }

  /** A rival that wins here has only been lucky if, in some look-alike, the robot wins by a loss at least as grave. */
  async #against(name: string, rivals: readonly Rival[]): Promise<void> {
    const excuses = new Map<string, readonly string[]>()
    for (const rival of rivals.filter(({ cost }) => compareCosts(cost, this.cost) < 0)) {
      const lightest = decidingKind(rival.cost, this.cost)
      const asGrave = await this.#whereRobotWins(rival, (_, kind) => kind <= lightest)
      const proof = asGrave ?? (await this.#whereRobotWins(rival, (other) => rival.wipesIn?.(other) === true))
      const by = asGrave !== null ? 'luck' : proof !== null ? 'risking a wipe' : (rival.guess ?? null)
      if (by === null) return this.#fail(name, rival)
      if (!excuses.has(by)) excuses.set(by, [...this.#told(name, rival), `only by ${by}`, ...(proof ?? [])])
    }
    for (const [by, story] of excuses) this.#excuse(`${name}, by ${by}`, story)
  }

  #excuse(name: string, story: readonly string[]): void {
    this.cheaper.push(name)
    this.story.push(...story)
  }

  /** @param counts whether a win by this kind of loss counts in this look-alike */
  async #whereRobotWins(rival: Rival, counts: (other: Other, kind: number) => boolean): Promise<string[] | null> {
    const others = await this.#lookAlikes()
    // Those in which the robot has run cost nothing to ask.
    for (const other of [...others].sort((a, b) => Number(a.robot === undefined) - Number(b.robot === undefined))) {
      const theirs = await rival.costIn(other)
      const wins = (cost: Cost) => compareCosts(cost, theirs) < 0 && counts(other, decidingKind(cost, theirs))
      if (!wins(other.search.cheapest().cost)) continue
      other.robot ??= (await runRobot(other.incident, this.open)).cost
      if (!wins(other.robot)) continue
      const costs = `it costs ${costText(theirs)}, and the robot ${costText(other.robot)}`
      return [`in this look-alike ${costs}`, ...other.world.describe()]
    }
    return null
  }

  async #lookAlikes(): Promise<readonly Other[]> {
    this.#others ??= (await lookAlikes(this.incident, this.world)).map((other) => ({
      ...other,
      search: new Search(other.world, other.incident),
    }))
    return this.#others
  }

  #fail(name: string, rival: Pick<Rival, 'cost' | 'story'>): void {
    this.story.push(...this.#told(name, rival))
    const kind = `worse than ${name}: ${lossName(decidingKind(rival.cost, this.cost))}`
    this.failures.push({ kind, detail: `${costText(this.cost)}, against ${costText(rival.cost)}` })
  }

  #told(name: string, { cost, story }: Pick<Rival, 'cost' | 'story'>): string[] {
    return [`BETTER: ${name} costs ${costText(cost)}`, ...story]
  }
}
