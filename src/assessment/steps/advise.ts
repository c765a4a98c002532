import type { Declaration } from '../../incident/detectors/declarations.js'
import type { Reading } from '../../incident/reading.js'
import type { Incident, StepSummary } from '../../incident/record.js'
import { update } from '../../incident/update.js'
import { type Blocker, blockersOf } from './check-start.js'
import { indexing } from './findings.js'
import { after, afterStop } from './forecast.js'
import { isFetch } from './inspect-rules.js'
import { mayHold, type Partition } from './partition.js'
import { phaseOf } from './phases.js'
import { endsForecast, nodesAfter, nodesOf, safeProposals, unheldFor, unheldIn } from './safeguards.js'
import {
  type Action,
  type Advice,
  brokerOf,
  type ChangedDisk,
  isPartOfCopy,
  isPrecaution,
  mustHold,
  type ProposedStep,
  type Step,
  stepKey,
} from './step.js'
import { stepWords } from './text.js'
import { TRAITS } from './traits.js'
import { describing, type LazyWorld, worldOf } from './world.js'

/** Steps of a path for each broker, and beside those. A forecast that needs more goes in circles, and is cut off. */
const STEPS_PER_BROKER = 10
const OTHER_STEPS = 30

/** The steps from the present state to a healthy cluster. Yields where a caller can pause. */
export function* stepsFrom(scene: LazyWorld): Generator<void, Advice> {
  const { incident } = scene.world
  const results = incident.progress.timeline.flatMap(({ step }) => step ?? [])
  const done: StepSummary[] = results.filter(({ result }) => result === 'done')
  const usedIds = new Set(done.map(({ id }) => id))
  const failed = new Set(results.filter(({ result }) => result === 'failed').map(({ id }) => id))
  const steps: Step[] = []
  let world = yield* describing(scene)
  let nodes = nodesOf(world)
  const most = OTHER_STEPS + STEPS_PER_BROKER * world.hosts.size
  while (steps.length < most) {
    yield* indexing(world)
    const drafts = safeProposals(world, nodes)
    if (drafts.length === 0) break

    const state = steps.length === 0 ? 'ready' : 'blocked'
    for (const draft of drafts) {
      const id = freeId(draft.action, usedIds)
      usedIds.add(id)
      steps.push(stepOf(draft, id, state, failed.has(id)))
      yield
      nodes = nodesAfter(world, nodes, draft)
      world = after(world, draft)
    }
    if (drafts.some(({ action }) => endsForecast(world, action))) break
  }
  return { done, steps: withEarlyQuestions(steps, new Set([...scene.world.settled, ...usedIds])) }
}

/**
 * Asks for a disk before the first start or election, if a later step will need it. Once another replica leads, the
 * records that only this disk holds can return at new offsets at best.
 */
function withEarlyQuestions(steps: readonly Step[], asked: ReadonlySet<string>): readonly Step[] {
  const first = steps.findIndex((step) => phaseOf(step) === 'restore')
  const moved = new Map<Step, Step>()
  for (const [index, step] of first < 0 ? [] : steps.entries()) {
    const { action, partitions } = step
    if (index < first || action.kind !== 'declare' || action.question !== 'mount') continue
    const early = { action: { ...action, isEarly: true }, partitions } as const
    const id = stepKey(early.action)
    // An earlier question about the broker takes the path too, and a start or a stop changes what its disk holds.
    if (asked.has(id) || steps.slice(0, index).some(({ broker }) => broker === action.broker)) continue
    moved.set(step, stepOf(early, id, first === 0 ? 'ready' : 'blocked', false))
  }
  if (moved.size === 0) return steps
  const later = steps.slice(first).filter((step) => !moved.has(step))
  return [...steps.slice(0, first), ...moved.values(), ...later.map((step) => stepOf(step, step.id, 'blocked', false))]
}

/**
 * What forbids starting a broker, or restarting one that runs. Empty: it may start. Pure.
 * `changed`: the directories that will not be as declared, or as they were.
 */
export function checkStart(
  reading: Reading,
  incident: Incident,
  broker: number,
  changed: readonly ChangedDisk[],
): readonly Blocker[] {
  const at = reading.snapshot.readAt
  const declarations = changed.map(
    ({ path, disks }): Declaration => ({
      broker,
      disks,
      logDir: path,
      mounts: [],
      at,
      by: 'operator',
      phase: 'down',
      lastLed: null,
    }),
  )
  const assumed = update(incident, { type: 'declared', declarations, isOldDiskBack: false, at })
  const world = worldOf(reading, assumed)
  const isRunning = world.hosts.get(broker)?.state === 'up'
  const unheld = unheldFor(world, unheldIn(world), broker)
  const blockers: readonly Blocker[] = [
    ...blockersOf(isRunning ? afterStop(world, broker) : world, broker),
    ...(unheld === null ? [] : [{ code: 'unheld', holder: unheld, partition: null } as const]),
  ]
  if (changed.every(({ disks }) => disks === 'intact')) return blockers
  // A declaration reports a loss that has happened. A change that is only proposed would cause it.
  const hasCopy = ({ replicas }: Partition): boolean => replicas.some(mayHold)
  const before = new Set(
    worldOf(reading, incident)
      .partitions.filter(hasCopy)
      .map(({ state }) => state),
  )
  const onlyCopies = world.partitions.filter((partition) => {
    const { state, replicas } = partition
    const others = replicas.filter((replica) => replica.broker !== broker || replica.fate === 'kept')
    return state.leader === null && before.has(state) && !others.some(mayHold)
  })
  return [
    ...blockers,
    ...onlyCopies.map(({ state }): Blocker => ({ code: 'onlyCopy', holder: broker, partition: state })),
  ]
}

/** `elect`, `elect.2`, `start-3`: a step keeps its id while those before it are done. */
function freeId(action: Action, used: ReadonlySet<string>): string {
  const broker = brokerOf(action)
  const name =
    ['wait', 'remedy', 'fix'].includes(action.kind) || isPartOfCopy(action) || isPrecaution(action)
      ? stepKey(action)
      : broker === null
        ? action.kind
        : `${action.kind}-${broker}`
  let id = name
  for (let number = 2; used.has(id); number += 1) id = `${name}.${number}`
  return id
}

function stepOf(draft: ProposedStep, id: string, state: Step['state'], hasFailed: boolean): Step {
  const { action, accept = [] } = draft
  const { kind } = action
  const isRepair = kind === 'stop' && action.cause === 'repair'
  return {
    id,
    kind,
    state,
    ...stepWords(draft, state),
    broker: brokerOf(action) ?? (kind === 'restoreQuorum' ? (action.controllerOnly[0] ?? null) : null),
    partitions: draft.partitions,
    action,
    // A second attempt gives up what still cannot be read: else one bad segment would stop the recovery for good.
    accept: kind === 'save' && hasFailed ? [...accept, 'salvageIncomplete'] : accept,
    args: TRAITS[kind].needs === 'operator' ? null : ['recover', '--step', id],
    isOptional:
      (TRAITS[kind].isOptional && stepKey(action) !== 'wait-fenced') ||
      isRepair ||
      isFetch(action) ||
      isPartOfCopy(action) ||
      isPrecaution(action) ||
      accept.includes('readFailingBroker'),
    isUrgent:
      (mustHold(action) && !isPartOfCopy(action)) ||
      (kind === 'disableUnclean' && action.isKnownOn) ||
      kind === 'acknowledgeWiped',
  }
}
