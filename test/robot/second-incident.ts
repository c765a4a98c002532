import type { Assessment } from '../../src/assessment/assessment.js'
import { compareCosts } from './cost.js'
import { Gap } from './gap.js'
import { faultsIn, type Hazard, type Incident, incidentOf, played } from './incident.js'
import { type ModelProgram, modelProgram } from './model-program.js'
import { Oracle } from './oracle.js'
import type { Failure, Program, RobotStep } from './program.js'
import { Random } from './random.js'
import { idsOnLeader, type RecordId } from './records.js'
import { type Outcome, recoverPlayed, Stuck } from './robot.js'
import type { World } from './world.js'

/** Nothing disturbs these recoveries, so that two state folders meet exactly the same second incident. */
const HAZARDS: readonly Hazard[] = ['lostTails', 'crossedTails', 'electedAtOnce', 'hostAccess']
/** The share of the operators who leave the first recovery after a few steps. */
const LEAVING = 0.6
const SECOND_BEGINS = 'the second recovery begins'

interface SecondOutcome extends Outcome {
  /** The steps that have stopped a broker while it served all its disks, and none of those was emptied. */
  readonly healthyStops: readonly RobotStep[]
}

/**
 * Recovers an incident wholly or in part, lets a gap pass, and recovers a second incident with the same state folder.
 * The oracle judges the second recovery, and a fresh state folder is its rival.
 */
export async function judgeAfterGap(seed: number): Promise<Outcome> {
  const old = await recoverTwice(seed, 'old')
  if (old.failures.length + old.losses.length + old.healthyStops.length === 0) return old
  const fresh = await recoverTwice(seed, 'fresh')
  const worse = worseThanFresh(old, fresh)
  const story = [
    old.story,
    '',
    'WITH A FRESH STATE FOLDER',
    fresh.story.slice(fresh.story.indexOf(SECOND_BEGINS)),
    ...worse.map(({ kind, detail }) => `FAILED ${kind}: ${detail}`),
  ]
  return { ...old, failures: [...old.failures, ...worse], story: story.join('\n') }
}

/** A further stop is right only if it has kept records or their offsets. */
function worseThanFresh(old: SecondOutcome, fresh: SecondOutcome): Failure[] {
  const failures: Failure[] = []
  if (old.losses.length > fresh.losses.length) {
    const detail = `${old.losses.length} acknowledged records, against ${fresh.losses.length}`
    failures.push({ kind: 'loses more than a fresh state folder', detail })
  }
  const hasGained = old.losses.length < fresh.losses.length || compareCosts(old.cost, fresh.cost) < 0
  if (old.healthyStops.length > fresh.healthyStops.length && !hasGained) {
    const [stopped, needed] = [old, fresh].map(({ healthyStops }) => healthyStops.map(({ broker }) => broker))
    const consent = old.healthyStops.every(({ accept }) => accept.length > 0) ? 'with' : 'without'
    const kind = `stops more healthy brokers than a fresh state folder, ${consent} consent`
    failures.push({ kind, detail: `[${stopped}], against [${needed}]` })
  }
  return failures
}

async function recoverTwice(seed: number, folder: 'old' | 'fresh'): Promise<SecondOutcome> {
  const random = new Random(seed + 2 ** 20)
  const first: Incident = { ...(await incidentOf(seed, { hazards: HAZARDS })), mishaps: [], hasProducers: false }
  const world = await played(first)
  const troubled = world.disks.filter((disk) => !world.isLive(disk)).map(({ broker }) => broker)
  let incidentId: string | null = null
  const noteId = ({ incident }: Assessment): void => {
    incidentId = incident.progress.id
  }
  const program = await modelProgram(world, async () => {}, first.readsControllers, noteId)
  try {
    const earlier = new Oracle(world, first, first.offlineRecords)
    const steps = random.chance(LEAVING) ? random.between(0, 8) : Number.POSITIVE_INFINITY
    const saves = await recoverUnjudged(first, leftAfter(steps, program), world, earlier)
    const [firstId, { length: savedBefore }] = [incidentId, [...(await program.saved())]]

    world.story.push('the gap')
    const gap = new Gap(world, first, troubled, async () => saves.push(...(await recoverAsColleague(first, world))))
    const past = await gap.draw()
    const second: Incident = { ...first, ...past, history: [...first.history, ...past.history] }
    for (const { broker, path, ...fault } of world.reachesHosts ? faultsIn(world, random) : []) {
      const disk = world.disksOf(broker, path)[0]!
      if (world.servedDisks.has(disk)) disk.fault = fault
    }
    world.story.push(SECOND_BEGINS, ...world.describe())

    if (folder === 'fresh') {
      program.loseState()
      world.hasRecordedDirs = false
      world.shownDisks.clear()
    }
    program.restart(random.chance(0.5))
    const oracle = new Oracle(world, second, past.offlineRecords, folder === 'old' ? earlier : undefined)
    oracle.noteSaved(saves, false)
    const healthyStops: RobotStep[] = []
    const watched: Program = {
      ...program,
      async steps() {
        const listed = await program.steps()
        const next = listed.find(({ state }) => state === 'ready')
        if (next?.kind === 'stop' && isHealthy(world, next.broker!)) healthyStops.push(next)
        return listed
      },
      ending() {
        if (incidentId === firstId) oracle.noteContinued()
        return program.ending()
      },
      saved: async () => [...saves, ...[...(await program.saved())].slice(savedBefore)],
      async close() {},
    }
    return { ...(await recoverPlayed(second, async () => watched, world, oracle)), healthyStops }
  } finally {
    await program.close()
  }
}

/** The program of an operator who leaves after this many steps, and keeps the state folder. */
function leftAfter(steps: number, program: ModelProgram): Program {
  let reads = 0
  return {
    ...program,
    async steps() {
      const listed = await program.steps()
      if (reads++ === steps && listed.length > 0) throw new Stuck('the operator leaves', '')
      return listed
    },
    async close() {},
  }
}

/**
 * Returns the saved records that still count as saved in a later incident. A finished recovery is done with those that
 * the leaders hold, so their salvage must not hide a later loss.
 */
async function recoverUnjudged(
  incident: Incident,
  program: Program,
  world: World,
  oracle: Oracle,
): Promise<RecordId[]> {
  const { ending } = await recoverPlayed(incident, async () => program, world, oracle)
  const served = new Set(ending === null ? [] : world.partitions.flatMap(idsOnLeader))
  return [...(await program.saved())].filter((record) => !served.has(record))
}

async function recoverAsColleague(incident: Incident, world: World): Promise<RecordId[]> {
  world.story.push('a colleague recovers it with another state folder')
  const program = await modelProgram(world, async () => {}, incident.readsControllers)
  const saves = await recoverUnjudged(incident, program, world, new Oracle(world, incident, []))
  world.story.push('the colleague leaves')
  return saves
}

function isHealthy(world: World, broker: number): boolean {
  return world.disksOf(broker).every((disk) => world.isLive(disk) && world.fateOf(disk) === 'intact')
}
