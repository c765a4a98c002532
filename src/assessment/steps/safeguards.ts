import type { AdvisedNodes } from '../../incident/event.js'
import { alarmOf } from './check-start.js'
import { keepingHolds, type Unheld, unheldAfter, unheldIn } from './hold-rules.js'
import {
  isWorkOn,
  keepingQuorum,
  nodeAtWork,
  restoreQuorum,
  type Voters,
  votersAfter,
  votersOf,
} from './quorum-rules.js'
import { nextDrafts } from './rules.js'
import { type Draft, mustHold, type Step } from './step.js'
import type { World } from './world.js'

/** The processes on the brokers' hosts. The rules choose stops and starts by the logs; these decide how they are done. */
export interface Nodes {
  readonly voters: Voters
  readonly unheld: Unheld
}

export function nodesOf(world: World): Nodes {
  return { voters: votersOf(world.view.snapshot, world.incident.progress.voters), unheld: unheldIn(world) }
}

export function nodesAfter(world: World, { voters, unheld }: Nodes, { action }: Draft): Nodes {
  return { voters: votersAfter(voters, action), unheld: unheldAfter(world, unheld, action) }
}

/** The steps that can be done next, such that the quorum stays and protective stops hold. Empty: none is left. */
export function safeDrafts(world: World, { voters, unheld }: Nodes): readonly Draft[] {
  const guarded = (of: World): Draft[] =>
    nextDrafts(of).map((draft) => keepingQuorum(of, voters, keepingHolds(of, unheld, draft)))
  const lost = alarmOf(world, 'noQuorum')
  if (lost === undefined) return guarded(world)
  const node = nodeAtWork(world, voters)
  const alarms = world.view.alarms.filter((alarm) => alarm !== lost)
  const work = node === null ? [] : guarded({ ...world, view: { ...world.view, alarms } })
  const goesOn = work.length > 0 && work.every(({ action }) => isWorkOn(node, action))
  return goesOn ? work : [restoreQuorum(world, voters, lost.text)]
}

/** What the incident record has to know of a path. */
export function nodesAskedBy(steps: readonly Step[]): AdvisedNodes {
  const next = steps[0]?.action
  return {
    toHold: steps.flatMap(({ action }) => (mustHold(action) ? [action.broker] : [])),
    controllerOnly: next !== undefined && 'controllerOnly' in next ? next.controllerOnly : [],
  }
}
