import { setTimeout as sleep } from 'node:timers/promises'
import type { Disks } from '../../hosts/disks.js'
import { RELEASE_KIND, stopsAndStartsOf } from '../../incident/nodes/restart-holds.js'
import type { Progress } from '../../incident/state/progress.js'
import type { SupervisedNode } from '../../kafka/cluster/supervised-node.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import { answeredWithin } from '../../lib/deadline.js'
import { RestartTracker } from './restart-tracker.js'
import { type ClusterSigns, sightNode, withHang } from './sight-node.js'

/** What a reading knows about a node before its host is asked. */
export interface NodeQuery extends ClusterSigns {
  readonly disks: Disks
  readonly host: string | null
  readonly progress: Progress
  readonly isServing: boolean
}

/** The pause after a host has failed to answer. Asking it at each reading would cost a timeout each time. */
const RETRY_MS = 30_000
/** If nothing about a node changes, its host rests for this many times as long as its last answer took. */
const REST_FACTOR = 8
const LONGEST_REST_MS = 30_000
/** An answer is discarded at this age, which exceeds the longest rest plus the longest wait for a host. */
const OUTDATED_MS = 120_000
/** Most crash loops fail within this time after they begin to load their logs. */
const BRIEF_LOADING_MS = 2_000

/** Polls one node's host for the state of its process, in the background, and keeps the last answer. */
export class NodeFollower {
  /** Null if the host has not answered, or its last answer was an error or is outdated. */
  node: SupervisedNode | null = null
  /** When the host gave that answer. */
  seenAtMs = 0
  readonly #tracker = new RestartTracker()
  #asking: { readonly done: Promise<void>; readonly sinceMs: number } | null = null
  #isAwaited = false
  #answered: { readonly situation: string; readonly askedAtMs: number; readonly restsUntilMs: number } | null = null

  constructor(
    private readonly id: number,
    private readonly nowMs: () => number,
  ) {}

  /** Asks the host, unless it is already being asked, or is resting and nothing about the node has changed. */
  ask(query: NodeQuery): void {
    if (this.node !== null && this.nowMs() - this.seenAtMs > OUTDATED_MS) {
      this.node = null
      this.#answered = null
    }
    const changes = stopsAndStartsOf(query.progress, this.id)
    const releases = query.progress.timeline.filter(
      ({ step }) => step?.kind === RELEASE_KIND && step.broker === this.id,
    )
    const situation = `${query.isServing} ${query.showsWork} ${query.host} ${changes.length + releases.length}`
    const isSame = this.#answered?.situation === situation
    const last = changes.at(-1)?.step
    // Keep asking during a stop or start. An old answer would still show the hold, and the start would be offered
    // again.
    const isChanging = last?.result === 'begun' && (last.kind === 'stop' || markOf(this.node, 'held') !== null)
    const hasFailed = isSame && this.node === null
    const isSteady = isSame && this.node?.restarts == null && !isChanging
    const overdueMs = this.nowMs() - (this.#answered?.restsUntilMs ?? 0)
    if ((hasFailed || isSteady) && overdueMs < 0) return
    this.#isAwaited = !hasFailed && (!isSteady || overdueMs > LONGEST_REST_MS)
    this.#asking ??= { done: this.#ask(query, situation), sinceMs: performance.now() }
  }

  /** Asks a resting host too, unless it was asked since `sinceMs`. A host that has failed to answer keeps resting. */
  askIfOlder(sinceMs: number, query: NodeQuery): void {
    if (this.node === null || this.#answered === null || this.#answered.askedAtMs >= sinceMs) return
    this.#answered = null
    this.ask(query)
  }

  /**
   * Waits for the pending answer, until `patienceMs` after the host was asked. It does not wait if the host failed last
   * time, or if nothing about the node has changed and the last answer is recent.
   */
  async answer(patienceMs: number): Promise<void> {
    if (this.#asking === null || !this.#isAwaited) return
    await answeredWithin(this.#asking.sinceMs + patienceMs - performance.now(), this.#asking.done)
  }

  async #ask(query: NodeQuery, situation: string): Promise<void> {
    const begunMs = this.nowMs()
    // The step that needs this host reports why it cannot be read.
    this.node = await this.#read(query).catch(() => null)
    this.seenAtMs = this.nowMs()
    const restMs = this.node === null ? RETRY_MS : Math.min(LONGEST_REST_MS, REST_FACTOR * (this.nowMs() - begunMs))
    this.#answered = { situation, askedAtMs: begunMs, restsUntilMs: this.nowMs() + restMs }
    this.#asking = null
  }

  async #read({ disks, progress, isServing, ...signs }: NodeQuery): Promise<SupervisedNode> {
    // When a step last stopped or started the node. Restarts before that no longer count towards a crash loop.
    const request = stopsAndStartsOf(progress, this.id).findLast(
      ({ step }) => step?.result === (step?.kind === 'stop' ? 'done' : 'begun'),
    )
    const sight = async (): Promise<SupervisedNode> =>
      this.#tracker.after(
        await withHang(await sightNode(disks, this.id, isServing), disks, this.id, signs),
        this.nowMs(),
        request?.at.getTime() ?? null,
      )
    const node = await sight()
    if (!node.restarts?.isCrashLoop || !node.restarts.isLoading || this.node?.restarts?.isLoading) return node
    // Look again: a crash loop that loads its logs only briefly would otherwise make the step that keeps the node down
    // appear and vanish between polls.
    await sleep(BRIEF_LOADING_MS, undefined, { ref: false })
    return sight()
  }
}
