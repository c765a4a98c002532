import { isDeepStrictEqual } from 'node:util'
import type { Assessment } from '../../assessment/assessment.js'
import { lastKnownHostname } from '../../assessment/steps/inspect-rules.js'
import { diskStepsDueNow } from '../../assessment/steps/phases.js'
import type { Step } from '../../assessment/steps/step.js'
import { brokerExaminedBy, nodesChangedBy } from '../../assessment/steps/step-queries.js'
import type { Hosts } from '../../hosts/hosts.js'
import { showsWorkOf } from '../../incident/nodes/node-state.js'
import type { Progress } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'
import { type ClusterSnapshot, isCaughtUpVoter, isCountedOn } from '../../kafka/cluster/snapshot.js'
import type { SupervisedNodes } from '../../kafka/cluster/supervised-node.js'
import { answeredWithin } from '../../lib/deadline.js'
import type { Supervision } from '../read/ports.js'
import { NodeFollower, type NodeQuery } from './node-follower.js'

/** How long a reading waits for a host, depending on whether its steps are only shown or also performed. */
export const HOST_PATIENCE_MS = { shown: 8_000, performed: 60_000 } as const
/** Most hosts answer within this time, which saves assessing the cluster twice. */
const QUICK_ANSWER_MS = 300
/** The shortest pause between two background polls of the hosts. */
const POLL_MS = 5_000

/** Adds to each reading what the supervisors and hosts show of the nodes that do not serve, or that a step changes. */
export class SupervisionReader implements Supervision {
  readonly #followers = new Map<number, NodeFollower>()
  #listed: Promise<readonly number[]> | undefined
  #askedAtMs = 0

  constructor(
    private readonly hosts: Hosts,
    private readonly patienceMs: number = HOST_PATIENCE_MS.shown,
    private readonly nowMs: () => number = Date.now,
  ) {}

  /**
   * Assesses a reading together with the hosts' answers. Only the steps show which running nodes matter, and whether
   * there is time to wait for a slow host. So `assess` is called again if late answers can change the steps.
   */
  async assess(
    reading: Reading,
    progress: Progress,
    assess: (reading: Reading) => Promise<Assessment>,
  ): Promise<Assessment> {
    if (this.hosts.key === null) return assess(reading)
    const { snapshot } = reading
    const begunMs = this.nowMs()
    // A serving node can still have a mark, such as a hold. So each node that the supervisor lists is asked once.
    this.#listed ??= this.hosts.supervisor.findNodes().then((nodes) => nodes.map(({ broker }) => broker))
    const listed = (await answeredWithin(QUICK_ANSWER_MS, this.#listed)) ?? []
    const isNew = (id: number): boolean => this.#followers.get(id)?.node == null
    const asked = [...this.#unsteadyNodes(snapshot), ...listed.filter(isNew)]
    this.#ask(asked, reading, progress)
    await this.#answers(asked, QUICK_ANSWER_MS)
    const early = this.#known(snapshot)
    const first = await assess(this.#withAnswers(reading, early))

    const changed = first.steps.flatMap(nodesChangedBy)
    this.#ask(changed.filter(isNew), reading, progress)
    for (const id of brokersToAskAfresh(first))
      this.#followers.get(id)?.askIfOlder(begunMs, this.#query(id, reading, progress))
    const urgent = first.steps.filter(({ isUrgent }) => isUrgent)
    // An urgent stop waits only for its own host, since its command may be the supervisor's.
    if (urgent.length > 0) await this.#answers(urgent.flatMap(nodesChangedBy).filter(isNew), HOST_PATIENCE_MS.shown)
    else
      await this.#answers(
        [...asked, ...changed],
        mayProtectRecords(first.steps[0]) ? HOST_PATIENCE_MS.shown : this.patienceMs,
      )
    const supervised = this.#known(snapshot)
    if (isDeepStrictEqual(supervised, early)) return first
    const second = await assess(this.#withAnswers(reading, supervised))
    const more = urgent.length > 0 ? [] : second.steps.flatMap(nodesChangedBy).filter(isNew)
    this.#ask(more, reading, progress)
    await this.#answers(more, this.patienceMs)
    return second
  }

  hasNewsFor({ reading, incident }: Assessment): boolean {
    if (reading.supervised === undefined) return false
    if (this.nowMs() - this.#askedAtMs >= POLL_MS)
      this.#ask(this.#unsteadyNodes(reading.snapshot), reading, incident.progress)
    return !isDeepStrictEqual(this.#known(reading.snapshot), reading.supervised)
  }

  /** The nodes that do not serve, and the serving ones whose last answer shows a stop, a mark or a hang. */
  #unsteadyNodes(snapshot: ClusterSnapshot): number[] {
    const ids = [...snapshot.brokers, ...(snapshot.nodes ?? snapshot.quorum?.voters ?? [])].map(({ id }) => id)
    return [...new Set([...ids, ...this.#followers.keys()])].filter((id) => {
      const node = this.#followers.get(id)?.node
      return (
        !isServing(id, snapshot) ||
        (node != null && (node.phase !== 'running' || node.marks.length > 0 || node.hang !== undefined))
      )
    })
  }

  #ask(ids: readonly number[], reading: Reading, progress: Progress): void {
    this.#askedAtMs = this.nowMs()
    for (const id of ids) {
      const follower = this.#followers.get(id) ?? new NodeFollower(id, this.nowMs)
      this.#followers.set(id, follower)
      follower.ask(this.#query(id, reading, progress))
    }
  }

  #query(id: number, reading: Reading, progress: Progress): NodeQuery {
    const host = lastKnownHostname(id, reading, progress)
    const disks = this.hosts.disks(() => host, reading.snapshot.clusterId)
    const isListed = reading.snapshot.brokers.some((broker) => broker.id === id && isCountedOn(broker.state))
    const serves = isServing(id, reading.snapshot)
    return {
      disks,
      host,
      progress,
      isListed,
      isServing: serves,
      showsWork: serves || showsWorkOf(id, reading.snapshot),
    }
  }

  async #answers(ids: readonly number[], patienceMs: number): Promise<void> {
    await Promise.all(ids.map((id) => this.#followers.get(id)?.answer(patienceMs)))
  }

  #withAnswers(reading: Reading, supervised: SupervisedNodes): Reading {
    const answered = [...this.#followers].filter(([id]) => supervised.has(id))
    return {
      ...reading,
      supervised,
      supervisedAt: new Map(answered.map(([id, { seenAtMs }]) => [id, new Date(seenAtMs)])),
    }
  }

  /** Collects the answers. A serving node is included only if it has marks, and its answer shows it running. */
  #known(snapshot: ClusterSnapshot): SupervisedNodes {
    const nodes = [...this.#followers].flatMap(([id, { node }]) =>
      node === null ||
      (isServing(id, snapshot) && (node.phase !== 'running' || node.marks.length === 0 || node.hang !== undefined))
        ? []
        : [[id, node] as const],
    )
    return new Map(nodes.sort(([a], [b]) => a - b))
  }
}

/** Whether the node serves as a broker, or votes as a controller that is no broker. */
function isServing(node: number, { brokers, quorum }: ClusterSnapshot): boolean {
  const state = brokers.find(({ id }) => id === node)?.state
  if (state !== undefined) return state === 'up'
  return typeof quorum?.leader === 'number' && isCaughtUpVoter(node, { quorum })
}

/**
 * The brokers whose next step is right only while their process stays stopped, launched or hung. A supervisor can
 * change that at any moment, so an answer from an earlier reading is not enough.
 */
function brokersToAskAfresh(assessment: Assessment): number[] {
  const due = [...assessment.steps.filter(({ state }) => state === 'ready'), ...diskStepsDueNow(assessment)]
  return due.flatMap(({ action }) => {
    const dependsOnProcess =
      action.kind === 'start' ||
      (action.kind === 'wait' && action.until === 'started') ||
      (action.kind === 'stop' && action.hang !== undefined)
    return (dependsOnProcess ? action.broker : brokerExaminedBy({ action })) ?? []
  })
}

/** Whether the step saves records from running brokers, or asks a question whose answer can make a stop urgent. */
function mayProtectRecords({ action }: Partial<Step> = {}): boolean {
  return action?.kind === 'save' ? action.disk === null : action?.kind === 'declare' && action.question === 'returned'
}
