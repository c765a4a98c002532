import { packageVersion } from '../../../lib/files/package-version.js'
import { API_VERSIONS_FALLBACK_VERSION, type ApiVersions } from '../rpc/api-versions.js'
import type { AnyRpc, RequestInput, ResponseOf } from '../schema/rpc.js'
import { TransportError } from './transport-error.js'

interface VersionRange {
  readonly min: number
  readonly max: number
}

/** What a broker reported in ApiVersions when the connection was opened. */
export interface BrokerVersions {
  readonly apis: ReadonlyMap<number, VersionRange>
  /** Finalized feature levels, such as metadata.version. */
  readonly features: ReadonlyMap<string, number>
}

const UNSUPPORTED_VERSION = 35
const API_VERSIONS_VERSION = 3
/** A broker refuses a software version with a plus sign, so the build metadata is left out. */
const SOFTWARE = { clientSoftwareName: 'kafka-recovery', clientSoftwareVersion: packageVersion().replace(/\+.*/, '') }

/** Asks a broker which versions it speaks. @throws TransportError */
export async function askVersions(
  ask: (version: number, body: RequestInput<typeof ApiVersions>) => Promise<ResponseOf<typeof ApiVersions>>,
): Promise<BrokerVersions> {
  let answer = await ask(API_VERSIONS_VERSION, SOFTWARE).catch((error: unknown) => {
    // A broker that lacks this version sends UNSUPPORTED_VERSION in the format of version 0, which fails to decode.
    if (error instanceof TransportError && error.failure === 'malformed') return null
    throw error
  })
  if (answer === null || answer.errorCode === UNSUPPORTED_VERSION) {
    answer = await ask(API_VERSIONS_FALLBACK_VERSION, {})
  }
  if (answer.errorCode !== 0) {
    throw new TransportError('unsupported', `ApiVersions was answered with error ${answer.errorCode}`, false)
  }
  return {
    apis: new Map(answer.apiKeys.map((api) => [api.apiKey, { min: api.minVersion, max: api.maxVersion }])),
    features: new Map(answer.finalizedFeatures.map((feature) => [feature.name, feature.maxVersionLevel])),
  }
}

/** The highest version of an API that both sides support, or null. */
export function commonVersion(
  { apis }: BrokerVersions,
  { apiKey, versions }: AnyRpc,
  maxVersion = Number.MAX_SAFE_INTEGER,
): number | null {
  const offered = apis.get(apiKey)
  if (offered === undefined) return null
  const version = Math.min(versions[1], offered.max, maxVersion)
  return version >= Math.max(versions[0], offered.min) ? version : null
}
