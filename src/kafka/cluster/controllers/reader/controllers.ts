import { setTimeout as sleep } from 'node:timers/promises'
import { answeredWithin } from '../../../../lib/deadline.js'
import { runInSlices, sharedSlices } from '../../../../lib/slices.js'
import { ErrorCode, errorName, isNotAllowed, isRetriable } from '../../../protocol/error-codes.js'
import { UnknownRecordError } from '../../../protocol/metadata-log/record-frame.js'
import { BROKER_RESOURCE, DescribeConfigs } from '../../../protocol/rpc/describe-configs.js'
import { IncrementalAlterConfigs } from '../../../protocol/rpc/incremental-alter-configs.js'
import { MalformedMessageError } from '../../../protocol/schema/bytes.js'
import { TransportError } from '../../../protocol/transport/transport-error.js'
import { MalformedBatchError } from '../../../records/malformed-batch-error.js'
import { type OverrideRead, RequestFailedError, type TopicAnswer } from '../../cluster.js'
import { OffsetTooLargeError } from '../../offset.js'
import { overridesAnswers, overridesRequest, readOverrides, UNCLEAN_SETTING } from '../../override-requests.js'
import { booleanSetting } from '../../read-topic-configs.js'
import type { Quorum, ReadProblem } from '../../snapshot.js'
import { requestFailure } from '../../write.js'
import type { ControllerFacts, UncleanElection } from '../facts.js'
import type { MetadataImage } from '../replay/image.js'
import type { MetadataReplay } from '../replay/replay.js'
import { ReplayedConfigs } from '../replay/replayed-configs.js'
import type { ControllerLink } from './controller-links.js'
import { ControllerLinks, type ControllerSettings, type Probe } from './controller-links.js'
import { LogFollower } from './log-follower.js'
import { LogRefusedError } from './log-requests.js'

/** The number of attempts at a read that a controller failover interrupts. */
const ATTEMPTS = 3
const RETRY_PAUSE_MS = 200

/** The result of one read of the controllers. Each part that could not be read has an entry in `problems`. */
export interface ControllersRead {
  /** Null if the login may not ask for the id, and no fetch confirmed the expected one. */
  readonly clusterId: string | null
  /** The node id of the active controller. Null if no active controller answered. */
  readonly active: number | null
  readonly quorum: Quorum | null
  /**
   * The operations that the login may perform on the cluster, as bits (KIP-430). Null if the login lacks Alter, which a
   * controller requires for reporting them.
   */
  readonly authorizedOperations: number | null
  readonly image: MetadataImage | null
  readonly facts: ControllerFacts
  /** The unclean elections near the end of the metadata log, in no order. Absent if that log was not read. */
  readonly uncleanElections?: readonly UncleanElection[]
  readonly problems: readonly ReadProblem[]
}

/** The KRaft controllers of one cluster. They answer while every broker is down. */
export interface Controllers {
  /**
   * Reads the quorum and the metadata log. Later calls fetch only the new end of the log.
   * @param expectedClusterId the brokers' cluster id. Controllers of another cluster give only a `mixedClusters`
   *   problem.
   * @throws NoControllerReachableError
   */
  read(expectedClusterId?: string): Promise<ControllersRead>
  /** Resolves to null if the login may not ask for the id. @throws NoControllerReachableError */
  clusterId(): Promise<string | null>
  /** Reads each topic's own unclean.leader.election.enable. @throws NoControllerReachableError, TransportError */
  uncleanOverrides(topics: readonly string[]): Promise<ReadonlyMap<string, OverrideRead>>
  /** Sets that override by topic on the active controller. Null deletes it. @throws RequestFailedError */
  alterUncleanOverrides(values: ReadonlyMap<string, boolean | null>, timeoutMs: number): Promise<TopicAnswer[]>
  close(): Promise<void>
}

/** Opens no connection until the first request. */
export function openControllers(settings: ControllerSettings): Controllers {
  return new ControllerReader(settings)
}

class ControllerReader implements Controllers {
  readonly #links: ControllerLinks
  readonly #timeoutMs: number
  readonly #follower = new LogFollower()
  /** The cluster id of the first read. Later reads and writes refuse controllers of any other cluster. */
  #clusterId: string | null = null
  #hasMetOtherCluster = false
  /** Remembered so that the log is not fetched again: the unreadable record would still be in it. */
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

  async clusterId(): Promise<string | null> {
    return (await this.#links.find()).clusterId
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
      throw requestFailure(error)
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
    if (replay !== null && this.#follower.lacksHistory) {
      const text =
        'the metadata log before its newest snapshot was not read, so earlier unclean elections and replaced disks are unknown'
      problems.push(problem('unreadable', text))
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
    return {
      clusterId,
      active,
      quorum,
      authorizedOperations: probe.authorizedOperations,
      image,
      facts,
      ...(replay && { uncleanElections: [...replay.uncleanElections] }),
      problems,
    }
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

  /** Whether any of these controllers has unclean election on by default. If that is unknown, it adds a problem. */
  async #uncleanOf(
    ids: readonly number[],
    replay: MetadataReplay | null,
    problems: ReadProblem[],
  ): Promise<boolean | null> {
    const { values, isRefused } = await readOwnUnclean(this.#links.all, ids, this.#timeoutMs)
    const configs = replay?.configs ?? new ReplayedConfigs()
    const reported = (id: number): string | null => values.get(id)?.toString() ?? null
    const unclean = configs.uncleanOf(ids, reported)
    if (unclean !== null || ids.length === 0) return unclean
    const silent = ids.filter((id) => configs.uncleanOf([id], reported) === null)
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

/** Whether a retry may succeed, as after a failover or the deletion of a snapshot during the read. */
function isPassing(error: unknown): boolean {
  if (error instanceof TransportError) return error.failure === 'connection'
  return error instanceof LogRefusedError && (isRetriable(error.code) || error.code === ErrorCode.SNAPSHOT_NOT_FOUND)
}

/** The wait for the controllers' settings. It is short, so that a silent standby does not delay every read. */
const ANSWER_WITHIN_MS = 1_000

interface OwnUncleanRead {
  /** Keyed by controller id. A controller that did not report the setting has no entry. */
  readonly values: ReadonlyMap<number, boolean>
  readonly isRefused: boolean
}

/**
 * Reads each controller's unclean.leader.election.enable, static or dynamic. A controller answers only for its own id,
 * so the answer also shows which controller is at an address. Never rejects.
 */
async function readOwnUnclean(
  controllers: readonly ControllerLink[],
  ids: readonly number[],
  timeoutMs: number,
): Promise<OwnUncleanRead> {
  const values = new Map<number, boolean>()
  const startedAt = performance.now()
  const waitMs = Math.min(timeoutMs, ANSWER_WITHIN_MS)
  let isRefused = false
  let allReported = (): void => undefined
  const complete = new Promise<void>((resolve) => {
    allReported = resolve
  })
  const ask = async (controller: ControllerLink): Promise<void> => {
    const resources = ids
      .filter((id) => controller.id === null || controller.id === id)
      .map((id) => ({ resourceType: BROKER_RESOURCE, resourceName: String(id), configurationKeys: [UNCLEAN_SETTING] }))
    if (resources.length === 0) return
    controller.isSilent = true
    const { body } = await controller.link
      .request(DescribeConfigs, { resources }, { timeoutMs })
      .catch((error: unknown) => {
        controller.isSilent = performance.now() - startedAt >= waitMs
        throw error
      })
    controller.isSilent = false
    for (const { errorCode, resourceName, configs } of body.results) {
      isRefused ||= isNotAllowed(errorCode)
      const value = booleanSetting(configs.find(({ name }) => name === UNCLEAN_SETTING)?.value)
      if (errorCode !== 0 || value === null) continue
      controller.id = Number(resourceName)
      values.set(controller.id, value)
    }
    if (ids.every((id) => values.has(id))) allReported()
  }
  // A controller that was silent last time is asked too, but not waited for until it has answered again.
  const [silent, others] = [
    controllers.filter(({ isSilent }) => isSilent),
    controllers.filter(({ isSilent }) => !isSilent),
  ]
  void Promise.allSettled(silent.map(ask))
  await answeredWithin(waitMs, Promise.race([complete, Promise.allSettled(others.map(ask))]))
  return { values: new Map(values), isRefused }
}

function problem(code: ReadProblem['code'], text: string): ReadProblem {
  return { code, broker: null, text }
}

/** @param operation as kafka-acls.sh spells it */
function notAllowed(what: string, operation: string): ReadProblem {
  return problem('permission', `not allowed to read ${what}: the controller login needs ${operation} on the cluster`)
}

/** Returns a problem for each part that the probe could not read. */
function probeProblems({ isActive, clusterError, quorum }: Probe): ReadProblem[] {
  const problems: ReadProblem[] = []
  // A controller demands Alter for DescribeCluster, where a broker demands nothing (KIP-919).
  if (clusterError === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    problems.push(notAllowed("the cluster id and the controllers' addresses", 'Alter'))
  } else if (clusterError !== 0) {
    problems.push(problem('unreadable', `the controller answered DescribeCluster with ${errorName(clusterError)}`))
  }
  if (quorum === 'notAllowed') problems.push(notAllowed('the controller quorum', 'Describe'))
  if (isActive) return problems
  if (clusterError === 0) {
    problems.push(problem('noQuorum', 'no active controller answers: the quorum has no leader, or it is unreachable'))
  } else if (quorum !== 'notAllowed') {
    problems.push(problem('noQuorum', 'none of the named controllers is active: name all of them'))
  }
  return problems
}

/**
 * Explains why the metadata log could not be replayed. Rethrows an unexpected error, which is a bug in this program.
 */
export function logProblem(error: unknown): ReadProblem {
  if (error instanceof UnknownRecordError) {
    const text = `the metadata log has ${error.message}, which this version cannot read: upgrade kafka-recovery`
    return problem('unsupported', text)
  }
  if (error instanceof LogRefusedError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    return notAllowed('the metadata log', 'ClusterAction')
  }
  const expected = [LogRefusedError, TransportError, MalformedMessageError, MalformedBatchError, OffsetTooLargeError]
  if (!(error instanceof Error) || !expected.some((kind) => error instanceof kind)) throw error
  return problem('unreadable', `the metadata log could not be read: ${error.message}`)
}
