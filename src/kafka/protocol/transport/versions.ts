import { packageVersion } from '../../../lib/files/package-version.js'
import { API_VERSIONS_FALLBACK_VERSION, type ApiVersions } from '../rpc/api-versions.js'
import type { AnyRpc, RequestInput, ResponseOf } from '../schema/rpc.js'
import { TransportError } from './transport-error.js'

interface VersionRange {
  readonly min: number
  readonly max: number
}

/** What the broker said of itself when the connection was opened. */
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
    // A broker that lacks our version answers error 35 in the form of version 0, which does not decode as ours.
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

/** The highest version of a message that both sides speak; null: none. */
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
