import { setTimeout as sleep } from 'node:timers/promises'
import { runInSlices, sharedSlices } from '../../../../lib/slices.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { ErrorCode, isRetriable } from '../../../protocol/error-codes.js'
import { UnknownRecordError } from '../../../protocol/metadata-log/record-frame.js'
import { IncrementalAlterConfigs } from '../../../protocol/rpc/incremental-alter-configs.js'
import { TransportError } from '../../../protocol/transport/transport-error.js'
import { type OverrideRead, RequestFailedError, type TopicAnswer } from '../../cluster.js'
import { overridesAnswers, overridesRequest, readOverrides, UNCLEAN_SETTING } from '../../override-requests.js'
import type { Quorum, ReadProblem } from '../../snapshot.js'
import { requestFailure } from '../../write.js'
import type { ControllerFacts } from '../facts.js'
import type { MetadataImage } from '../replay/image.js'
import type { MetadataReplay } from '../replay/replay.js'
import { ControllerLinks, type ControllerSettings, type Probe } from './controller-links.js'
import { LogFollower } from './log-follower.js'
import { LogRefusedError } from './log-requests.js'
import { readOwnUnclean } from './own-unclean.js'
import { logProblem, notAllowed, probeProblems, problem } from './read-problems.js'

/** A read that a failover interrupts is tried this often, with this pause in ms. */
const ATTEMPTS = 3
const RETRY_PAUSE_MS = 200

/** One read of the controllers. What is missing has a line in `problems`. */
export interface ControllersRead {
  /** Null: not allowed, and no expected id was confirmed. */
  readonly clusterId: string | null
  /** Node id of the active controller. Null: none answered. */
  readonly active: number | null
  readonly quorum: Quorum | null
  /** What the login may do on the cluster, as bits (KIP-430). Null: not reported, which takes Alter. */
  readonly authorizedOperations: number | null
  readonly image: MetadataImage | null
  readonly facts: ControllerFacts
  readonly problems: readonly ReadProblem[]
}

/** The KRaft controllers of one cluster. They answer while every broker is down. */
export interface Controllers {
  /**
   * Later reads fetch only what the log has gained.
   * @param expectedClusterId the brokers' cluster id: controllers of another cluster give only a mixedClusters problem
   * @throws NoControllerReachableError
   */
  read(expectedClusterId?: string): Promise<ControllersRead>
  /** As Cluster.uncleanOverrides. @throws NoControllerReachableError, TransportError */
  uncleanOverrides(topics: readonly string[]): Promise<ReadonlyMap<string, OverrideRead>>
  /** As Cluster.alterUncleanOverrides. @throws RequestFailedError */
  alterUncleanOverrides(values: ReadonlyMap<string, boolean | null>, timeoutMs: number): Promise<TopicAnswer[]>
  close(): Promise<void>
}

/** Connects at the first request. */
export function openControllers(settings: ControllerSettings): Controllers {
  return new ControllerReader(settings)
}

class ControllerReader implements Controllers {
  readonly #links: ControllerLinks
  readonly #timeoutMs: number
  readonly #follower = new LogFollower()
  /** The cluster of the first read. The replay and every write belong to it alone. */
  #clusterId: string | null = null
  #hasMetOtherCluster = false
  /** A record that cannot be read stays in the log, so the log is not fetched again. */
  #unknownRecord: UnknownRecordError | null = null
  #lastRead: Promise<unknown> = Promise.resolve()

  constructor(settings: ControllerSettings) {
    this.#links = new ControllerLinks(settings)
    this.#timeoutMs = settings.requestTimeoutMs
  }

  read(expectedClusterId?: string): Promise<ControllersRead> {
    const read = this.#lastRead.then(() => this.#read(expectedClusterId ?? this.#clusterId, 1))
    this.#lastRead = read.catch(() => undefined)
    return read
  }

  async uncleanOverrides(topics: readonly string[]): Promise<ReadonlyMap<string, OverrideRead>> {
    const { controller, isActive } = await this.#links.find()
    // A standby answers from its own copy, which may be old.
    if (!isActive) return new Map(topics.map((topic) => [topic, { error: 'NOT_CONTROLLER' }]))
    return readOverrides(controller.link, topics, this.#timeoutMs)
  }

  async alterUncleanOverrides(values: ReadonlyMap<string, boolean | null>, timeoutMs: number): Promise<TopicAnswer[]> {
    try {
      const probe = await this.#links.find()
      if (this.#hasMetOtherCluster || isOtherCluster(probe, this.#clusterId)) {
        const text = 'nothing is written: the controllers belong to another cluster'
        throw new RequestFailedError(text, false, 'mixedClusters', false)
      }
      if (!probe.isActive) throw new RequestFailedError('no active controller answers', false, 'connection', true)
      const { body } = await probe.controller.link.request(IncrementalAlterConfigs, overridesRequest(values), {
        timeoutMs,
      })
      return overridesAnswers(body)
    } catch (error) {
      if (error instanceof RequestFailedError) throw error
      if (error instanceof TransportError) throw requestFailure(error)
      throw new RequestFailedError(errorText(error), false, 'connection', true)
    }
  }

  close(): Promise<void> {
    return this.#links.close()
  }

  async #read(expected: string | null, attempt: number): Promise<ControllersRead> {
    const probe = await this.#links.find()
    if (isOtherCluster(probe, expected)) return this.#ofOtherCluster(probe, expected)
    const problems = probeProblems(probe)
    let replay: MetadataReplay | null = null
    try {
      // Without Describe the active controller may be unknown. The fetch then reports what else is missing.
      if (probe.isActive || probe.quorum === 'notAllowed') replay = await this.#catchUp(probe, expected)
    } catch (error) {
      const code = error instanceof LogRefusedError ? error.code : null
      if (code === ErrorCode.INCONSISTENT_CLUSTER_ID) return this.#ofOtherCluster(probe, expected)
      if (probe.isActive && attempt < ATTEMPTS && isPassing(error)) {
        await sleep(RETRY_PAUSE_MS)
        return this.#read(expected, attempt + 1)
      }
      problems.push(logProblem(error))
    }
    const clusterId = probe.clusterId ?? (replay === null ? null : expected)
    this.#clusterId = clusterId ?? this.#clusterId
    this.#hasMetOtherCluster &&= clusterId === null
    const quorum = probe.quorum === 'notAllowed' ? null : probe.quorum
    const ids = quorum?.voters.map(({ id }) => id) ?? probe.registered
    const unclean = await this.#uncleanOf(ids, replay, problems)
    const image = replay === null ? null : await runInSlices(replay.image(unclean), sharedSlices)
    const facts = { uncleanLeaderElection: unclean, history: image?.history ?? null }
    const active = probe.isActive ? probe.controller.id : null
    return { clusterId, active, quorum, authorizedOperations: probe.authorizedOperations, image, facts, problems }
  }

  async #catchUp({ controller }: Probe, clusterId: string | null): Promise<MetadataReplay> {
    if (this.#unknownRecord !== null) throw this.#unknownRecord
    try {
      return await this.#follower.catchUp(controller.log, clusterId)
    } catch (error) {
      if (error instanceof UnknownRecordError) this.#unknownRecord = error
      throw error
    }
  }

  /** Any voter may become the active controller, so each one's value counts. A dynamic value overrides its file. */
  async #uncleanOf(
    ids: readonly number[],
    replay: MetadataReplay | null,
    problems: ReadProblem[],
  ): Promise<boolean | null> {
    const { values, isRefused } = await readOwnUnclean(this.#links.all, ids, this.#timeoutMs)
    const known = ids.map((id) => replay?.configs.uncleanOf(id) ?? values.get(id) ?? null)
    if (known.includes(true)) return true
    const silent = ids.filter((_, index) => known[index] === null)
    if (silent.length === 0) return ids.length === 0 ? null : false
    const who = `${silent.length === 1 ? 'controller' : 'controllers'} ${silent.join(', ')}`
    problems.push(
      isRefused
        ? notAllowed(`the controllers' ${UNCLEAN_SETTING}`, 'DescribeConfigs')
        : problem('unreadable', `${who} did not report ${UNCLEAN_SETTING}`),
    )
    return null
  }

  #ofOtherCluster({ clusterId }: Probe, expected: string | null): ControllersRead {
    this.#hasMetOtherCluster = true
    const theirs = clusterId === null ? 'another cluster' : `cluster ${clusterId}`
    return {
      clusterId,
      active: null,
      quorum: null,
      authorizedOperations: null,
      image: null,
      facts: { uncleanLeaderElection: null, history: null },
      problems: [
        problem('mixedClusters', `the controllers belong to ${theirs}, not to ${expected}: check their addresses`),
      ],
    }
  }
}

function isOtherCluster({ clusterId }: Probe, expected: string | null): boolean {
  return clusterId !== null && expected !== null && clusterId !== expected
}

/** What a failover, or a snapshot that was deleted meanwhile, looks like. */
function isPassing(error: unknown): boolean {
  if (error instanceof TransportError) return error.failure === 'connection'
  return error instanceof LogRefusedError && (isRetriable(error.code) || error.code === ErrorCode.SNAPSHOT_NOT_FOUND)
}
