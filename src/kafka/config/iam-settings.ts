import { isOptionTrue, type JaasOptions, optionText } from './login-module.js'
import type { Secret } from './secret.js'

/** Amazon MSK's IAM login, as the options of AWS's Java library aws-msk-iam-auth describe it. */
export interface IamSettings {
  readonly mechanism: 'AWS_MSK_IAM'
  /** Whether the signature is sent as an OAUTHBEARER token (IAMOAuthBearerLoginCallbackHandler). */
  readonly asBearerToken: boolean
  /** An AWS profile, which takes precedence over `role`. Without either, the SDK's default credentials are used. */
  readonly profile: string | null
  readonly role: AssumedRole | null
}

export interface AssumedRole {
  readonly arn: string
  readonly sessionName: string
  readonly externalId: Secret | null
  /** The region of the STS endpoint. If null, the region of the broker's login is used. */
  readonly stsRegion: string | null
  readonly useFips: boolean
  /** The keys for assuming the role. If null, the SDK's default credentials are used. */
  readonly keys: { readonly id: string; readonly secret: Secret; readonly sessionToken: Secret | null } | null
}

export function readIamSettings(options: JaasOptions, asBearerToken: boolean): IamSettings {
  const profile = optionText(options, 'awsProfileName')
  return { mechanism: 'AWS_MSK_IAM', asBearerToken, profile, role: readRole(options) }
}

function readRole(options: JaasOptions): AssumedRole | null {
  const arn = optionText(options, 'awsRoleArn')
  if (arn === null) return null
  const id = optionText(options, 'awsRoleAccessKeyId')
  const secret = options.get('awsRoleSecretAccessKey')
  const sessionToken = options.get('awsRoleSessionToken') ?? null
  return {
    arn,
    // The Java library's default, which a role's trust policy may require.
    sessionName: optionText(options, 'awsRoleSessionName') ?? 'aws-msk-iam-auth',
    externalId: options.get('awsRoleExternalId') ?? null,
    stsRegion: optionText(options, 'awsStsRegion'),
    useFips: isOptionTrue(options, 'awsShouldUseFips'),
    keys: id === null || secret === undefined ? null : { id, secret, sessionToken },
  }
}
