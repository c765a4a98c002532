import { memoize } from 'es-toolkit/function'
import { sharedSlices } from '../../../lib/slices.js'
import { compileStruct } from './codec.js'
import type { Fields, InputOf, OutputOf } from './types.js'

/** A Kafka API: its key, the versions that this program supports, and the schemas of its request and response. */
export interface Rpc<Req extends Fields = Fields, Res extends Fields = Fields> {
  readonly name: string
  readonly apiKey: number
  readonly versions: readonly [min: number, max: number]
  /** The first version with compact lengths and tagged fields (KIP-482). */
  readonly flexibleFrom: number
  /** Whether the request changes the cluster. The transport refuses such requests in read-only mode. */
  readonly writes: boolean
  readonly request: Req
  readonly response: Res
}

// biome-ignore lint/suspicious/noExplicitAny: a bound for inference only; no value ever has this type
export type AnyRpc = Rpc<any, any>
export type RequestInput<R> = R extends Rpc<infer Req, infer _Res> ? InputOf<Req> : never
export type RequestOf<R> = R extends Rpc<infer Req, infer _Res> ? OutputOf<Req> : never
export type ResponseInput<R> = R extends Rpc<infer _Req, infer Res> ? InputOf<Res> : never
export type ResponseOf<R> = R extends Rpc<infer _Req, infer Res> ? OutputOf<Res> : never

export function rpc<const Req extends Fields, const Res extends Fields>(definition: Rpc<Req, Res>): Rpc<Req, Res> {
  return definition
}

/** A response of this size takes a few milliseconds to decode, so it is decoded in slices. */
const LARGE_BYTES = 32 * 1024

const codecsOf = memoize((definition: AnyRpc) =>
  memoize((version: number) => {
    const [min, max] = definition.versions
    if (version < min || version > max) {
      throw new RangeError(`${definition.name} ${version} is outside of the versions spoken here, ${min} to ${max}`)
    }
    const flexible = isFlexible(definition, version)
    return {
      request: compileStruct(definition.request, version, flexible, 'refuse'),
      response: compileStruct(definition.response, version, flexible, 'ignore'),
    }
  }),
)

export function isFlexible(definition: AnyRpc, version: number): boolean {
  return version >= definition.flexibleFrom
}

/** Encodes a request's body, without the header. Throws if a field is set that the version lacks. */
export function encodeRequest<R extends AnyRpc>(definition: R, version: number, body: RequestInput<R>): Buffer {
  return codecsOf(definition)(version).request.encode(body)
}

export function decodeRequest<R extends AnyRpc>(definition: R, version: number, body: Buffer): RequestOf<R> {
  return codecsOf(definition)(version).request.decode(body) as RequestOf<R>
}

/** Encodes a response's body, without the header. Like a broker, it drops fields that the version lacks. */
export function encodeResponse<R extends AnyRpc>(definition: R, version: number, body: ResponseInput<R>): Buffer {
  return codecsOf(definition)(version).response.encode(body)
}

/** @throws MalformedMessageError unless the bytes are exactly one such response */
export function decodeResponse<R extends AnyRpc>(definition: R, version: number, body: Buffer): ResponseOf<R> {
  return codecsOf(definition)(version).response.decode(body) as ResponseOf<R>
}

/** Like `decodeResponse`, but yields to the event loop while it decodes a large response. */
export async function decodeResponseInSlices<R extends AnyRpc>(
  definition: R,
  version: number,
  body: Buffer,
): Promise<ResponseOf<R>> {
  if (body.length < LARGE_BYTES) return decodeResponse(definition, version, body)
  return (await codecsOf(definition)(version).response.decodeInSlices(body, sharedSlices)) as ResponseOf<R>
}
