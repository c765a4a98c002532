import { Sha256 } from '@aws-crypto/sha256-js'
import {
  createCredentialChain,
  fromEnv,
  fromIni,
  fromNodeProviderChain,
  fromTemporaryCredentials,
} from '@aws-sdk/credential-providers'
import { loadConfig, NODE_REGION_CONFIG_FILE_OPTIONS, NODE_REGION_CONFIG_OPTIONS } from '@smithy/core/config'
import { SignatureV4 } from '@smithy/signature-v4'
import { generateAuthTokenFromCredentialsProvider } from 'aws-msk-iam-sasl-signer-js'
import type { AssumedRole, IamSettings } from '../../config/iam-settings.js'
import { printable } from '../../config/printable.js'
import { CredentialsError } from '../../protocol/transport/login.js'
import type { BearerToken } from '../../protocol/transport/settings.js'

type Provider = ReturnType<typeof fromEnv>
type Credentials = Awaited<ReturnType<Provider>>

/** Seconds for which a signature is valid, as in AWS's libraries. */
const SIGNATURE_SECONDS = 900
/** Temporary credentials are renewed this long before they expire. */
const RENEW_BEFORE_MS = 5 * 60_000
const REGION = /(?<![a-z])[a-z]{2,4}(?:-gov|-iso[a-z]?|-de)?-(?:north|south|east|west|central)(?:east|west)?-\d+/g

export interface IamSigner {
  /** The message of AWS_MSK_IAM for this broker. */
  payload(host: string): Promise<Buffer>
  /** The token of OAUTHBEARER for this broker's region. */
  token(host: string): Promise<BearerToken>
}

/** Signs logins with AWS's own signers and credential providers. Its methods throw CredentialsError. */
export function iamSigner(settings: IamSettings): IamSigner {
  // The SDK is bundled, so its advice to upgrade Node.js for later versions does not apply, and would garble the console.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true'
  const credentialsIn = cachedCredentials(settings)
  return {
    async payload(host) {
      const region = await regionOf(host, settings)
      const credentials = await credentialsIn(region)
      // AWS's package for MSK signs only tokens. This is the signer inside it, used as the Java library uses its own.
      const signer = new SignatureV4({
        service: 'kafka-cluster',
        region,
        credentials,
        sha256: Sha256,
        applyChecksum: false,
      })
      const { query = {} } = await signer.presign(
        {
          method: 'GET',
          protocol: 'https',
          hostname: host,
          path: '/',
          headers: { host },
          query: { Action: 'kafka-cluster:Connect' },
        },
        { expiresIn: SIGNATURE_SECONDS },
      )
      const signed = Object.fromEntries(Object.entries(query).map(([name, value]) => [name.toLowerCase(), value]))
      return Buffer.from(JSON.stringify({ version: '2020_10_22', host, 'user-agent': 'kafka-recovery', ...signed }))
    },
    async token(host) {
      const region = await regionOf(host, settings)
      // With an expiry in the next 15 minutes the signer would write a fraction into X-Amz-Expires.
      const { expiration: _, ...credentials } = await credentialsIn(region)
      const { token } = await generateAuthTokenFromCredentialsProvider({
        region,
        awsCredentialsProvider: async () => credentials,
      })
      return { value: token, extensions: {} }
    },
  }
}

/** The region in the broker's name, else the configured one. The last match counts: a cluster's name may hold another. */
async function regionOf(host: string, { profile }: IamSettings): Promise<string> {
  const files = { ...NODE_REGION_CONFIG_FILE_OPTIONS, ...(profile === null ? {} : { profile }) }
  const fallback = process.env.AWS_DEFAULT_REGION ?? ''
  const region =
    host.match(REGION)?.at(-1) ?? (await loadConfig({ ...NODE_REGION_CONFIG_OPTIONS, default: fallback }, files)())
  if (region === '')
    throw new CredentialsError("no AWS region for the login: the broker's name has none; set AWS_REGION")
  return region
}

/** All brokers share one request for credentials. Those without an expiry are read again, since a file may be replaced. */
function cachedCredentials(settings: IamSettings): (region: string) => Promise<Credentials> {
  let cached: Credentials | null = null
  let reading: Promise<Credentials> | null = null
  return async (region) => {
    if (cached?.expiration !== undefined && cached.expiration.getTime() - Date.now() > RENEW_BEFORE_MS) return cached
    reading ??= readCredentials(settings, region).finally(() => {
      reading = null
    })
    cached = await reading
    return cached
  }
}

/** Unlike the Java library, this does not fall back to another identity where the named profile or role fails. */
async function readCredentials({ profile, role }: IamSettings, region: string): Promise<Credentials> {
  const init = { ignoreCache: true, parentClientConfig: { region: async () => region } }
  if (profile !== null) {
    const advice = 'check awsProfileName, or run aws sso login'
    return provideOrExplain(fromIni({ ...init, profile }), `profile ${printable(profile)} has none`, advice)
  }
  // As in Java, keys in the environment come first even where AWS_PROFILE is set.
  const own = (): Promise<Credentials> =>
    provideOrExplain(
      createCredentialChain(fromEnv(), fromNodeProviderChain(init)),
      'none found in the environment, ~/.aws or the role of this host',
      'set AWS_PROFILE or awsProfileName, or run aws sso login',
    )
  if (role === null) return own()
  const provider = fromTemporaryCredentials({
    masterCredentials: givenKeys(role) ?? (await own()),
    params: { RoleArn: role.arn, RoleSessionName: role.sessionName, ExternalId: role.externalId?.reveal() },
    clientConfig: { region: role.stsRegion ?? region, ...(role.useFips ? { useFipsEndpoint: true } : {}) },
  })
  const advice = "check awsRoleArn, awsStsRegion and the role's trust policy"
  return provideOrExplain(provider, `role ${printable(role.arn, 200)} cannot be assumed`, advice)
}

function givenKeys({ keys }: AssumedRole): Credentials | null {
  if (keys === null) return null
  const session = keys.sessionToken === null ? {} : { sessionToken: keys.sessionToken.reveal() }
  return { accessKeyId: keys.id, secretAccessKey: keys.secret.reveal(), ...session }
}

/** Only the code of the SDK's error is shown: its text may quote a credential process or an answer of STS. */
async function provideOrExplain(provider: Provider, what: string, advice: string): Promise<Credentials> {
  try {
    return await provider()
  } catch (error) {
    const code = error instanceof Error ? String('code' in error ? error.code : error.name) : ''
    const detail = /^[A-Za-z_]{1,40}$/.test(code) && !/^(?:\w*Provider)?Error$/.test(code) ? ` (${code})` : ''
    throw new CredentialsError(`no AWS credentials for the login: ${what}${detail}; ${advice}`)
  }
}
