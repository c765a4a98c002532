import type { AnyRpc, RequestOf, ResponseInput, Rpc } from '../../../kafka/protocol/schema/rpc.js'
import type { Controller } from '../../controller/controller.js'
import type { ClusterOperation, TopicOperation } from '../../model/authorizer.js'
import type { SimulatedBroker } from '../../model/broker.js'
import type { SimulatedCluster } from '../../model/cluster.js'
import type { ApiError } from '../../model/errors.js'
import type { ScenarioFault } from '../../scenario/scenario-schema.js'

export interface NamedPartition {
  readonly topic: string
  readonly partition: number
}

/** What a handler knows beside its request. */
export interface RequestContext {
  readonly cluster: SimulatedCluster
  readonly controller: Controller
  /** The broker that was asked. */
  readonly broker: SimulatedBroker
  readonly version: number
  /**
   * The error code to return for this partition, or 0. It comes from an injected fault, or is
   * TOPIC_AUTHORIZATION_FAILED if the request's topic operation is denied. Partition -1 stands for the whole topic.
   */
  faultFor(topic: string, partition: number): number
  /** How an injected fault corrupts this partition's records, or null. */
  recordsFault(topic: string, partition: number): NonNullable<ScenarioFault['records']> | null
  /** The maximum partitions to serve, if an injected fault sets one. */
  readonly requestLimit: number | null
  /** How long to delay the response. Handlers that wait for more data, such as Fetch, set it. */
  holdMs: number
  /** Set by the Produce handler for acks=0, where a broker sends no response. */
  isUnanswered: boolean
}

/** The response of any RPC. Erasing the type is safe, because only the same RPC's codec receives it. */
export type AnyResponse = ResponseInput<AnyRpc>

/** One RPC as a simulated broker serves it. */
export interface Api {
  readonly rpc: AnyRpc
  /** Versions served and advertised. */
  readonly versions: readonly [min: number, max: number]
  /** Whether brokers forward the request to the controller. It then times out if there is no active controller. */
  readonly forwarded: boolean
  /** The ACL operations that the request needs: on the cluster (else error 31), and on each topic (else error 29). */
  readonly needs: { readonly cluster: ClusterOperation | null; readonly topic: TopicOperation | null }
  handle(request: unknown, context: RequestContext): AnyResponse
  /** The answer that refuses the request as a whole, in the form that this RPC has for it. */
  refuse(request: unknown, error: ApiError): AnyResponse
  /** What a client over its quota gets in place of this answer. */
  throttled(response: AnyResponse): AnyResponse
  /** The partitions that the request names. Null if it names none, or asks for all. */
  named(request: unknown): readonly NamedPartition[] | null
}

/** Type-checks a handler against its RPC, and erases the types so that all handlers fit in one table. */
export function api<R extends Rpc>(definition: {
  readonly rpc: R
  readonly versions?: readonly [min: number, max: number]
  readonly forwarded?: boolean
  readonly needs?: { readonly cluster?: ClusterOperation; readonly topic?: TopicOperation }
  handle(request: RequestOf<R>, context: RequestContext): ResponseInput<R>
  refuse(request: RequestOf<R>, error: ApiError): ResponseInput<R>
  throttled?(response: ResponseInput<R>): ResponseInput<R>
  named?(request: RequestOf<R>): readonly NamedPartition[] | null
}): Api {
  return {
    rpc: definition.rpc,
    versions: definition.versions ?? definition.rpc.versions,
    forwarded: definition.forwarded ?? false,
    needs: { cluster: definition.needs?.cluster ?? null, topic: definition.needs?.topic ?? null },
    handle: (request, context) => definition.handle(request as RequestOf<R>, context),
    refuse: (request, error) => definition.refuse(request as RequestOf<R>, error),
    throttled: (response) => definition.throttled?.(response as ResponseInput<R>) ?? response,
    named: (request) => definition.named?.(request as RequestOf<R>) ?? null,
  }
}
