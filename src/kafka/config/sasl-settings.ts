import type { ClientProperties } from './client-properties.js'
import type { ProviderEnvironment } from './config-providers.js'
import { type IamSettings, readIamSettings } from './iam-settings.js'
import { type KerberosSettings, readKerberosSettings } from './kerberos-settings.js'
import { IAM_OAUTH_HANDLER, LOGIN_CLASSES, LOGIN_MODULES, STRIMZI_HANDLER, SUPPORTED_LOGINS } from './login-classes.js'
import { isOptionTrue, JAAS, type JaasOptions, readLoginModule } from './login-module.js'
import { type OauthSettings, readOauthSettings } from './oauth-settings.js'
import type { Secret } from './secret.js'
import { readStrimziSettings } from './strimzi-settings.js'

interface PasswordSettings {
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
  readonly username: string
  readonly password: Secret
}

export type SaslSettings = PasswordSettings | OauthSettings | KerberosSettings | IamSettings

/** Returns null if a setting is invalid. The problems are added to `properties`, and never quote a JAAS secret. */
export async function readSaslSettings(
  properties: ClientProperties,
  environment: ProviderEnvironment,
): Promise<SaslSettings | null> {
  // The unknown login class is already reported, and there is no knowing which settings it needs.
  if (hasForeignClass(properties)) return null
  // The mechanism is set under librdkafka's name or is a placeholder, so assuming the default would mislead.
  if (properties.isSettled('sasl.mechanism')) return null
  const required = (modules: readonly string[]): JaasOptions | null => {
    const options = readLoginModule(properties, modules, environment)
    if (options !== 'absent') return options
    properties.problem(JAAS, 'is needed for this sasl.mechanism, unless KAFKA_OPTS names a JAAS file')
    return null
  }
  const mechanism = properties.text('sasl.mechanism') ?? 'GSSAPI'
  switch (mechanism) {
    case 'PLAIN':
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512': {
      const options = required(LOGIN_MODULES.password)
      return options === null ? null : passwordLogin(properties, mechanism, options)
    }
    case 'OAUTHBEARER': {
      const options = required(LOGIN_MODULES.oauth)
      if (options === null) return null
      const handler = properties.text('sasl.login.callback.handler.class')
      if (handler === IAM_OAUTH_HANDLER) return readIamSettings(options, true)
      if (handler === STRIMZI_HANDLER) return readStrimziSettings(properties, options, environment)
      return readOauthSettings(properties, options, environment.workingDirectory)
    }
    case 'GSSAPI': {
      const options = readLoginModule(properties, LOGIN_MODULES.kerberos, environment)
      return options === null
        ? null
        : readKerberosSettings(properties, options === 'absent' ? null : options, environment)
    }
    case 'AWS_MSK_IAM': {
      const options = required(LOGIN_MODULES.iam)
      return options === null ? null : readIamSettings(options, false)
    }
    default: {
      const shown = properties.shownPart('sasl.mechanism', mechanism)
      properties.problem('sasl.mechanism', `${shown} is not supported; supported: ${SUPPORTED_LOGINS}`)
      return null
    }
  }
}

function hasForeignClass(properties: ClientProperties): boolean {
  return Object.entries<readonly string[]>(LOGIN_CLASSES).some(([key, known]) => {
    const name = properties.text(key)
    return name !== null && !known.includes(name)
  })
}

function passwordLogin(
  properties: ClientProperties,
  mechanism: PasswordSettings['mechanism'],
  options: JaasOptions,
): PasswordSettings | null {
  const username = options.get('username')
  const password = options.get('password')
  if (username === undefined) properties.problem(JAAS, 'has no option username')
  if (password === undefined) properties.problem(JAAS, 'has no option password')
  // With tokenauth, ScramLoginModule logs in with a delegation token, through an extension of SCRAM.
  if (mechanism !== 'PLAIN' && isOptionTrue(options, 'tokenauth')) {
    properties.problem(JAAS, 'option tokenauth (delegation tokens) is not supported')
    return null
  }
  return username === undefined || password === undefined ? null : { mechanism, username: username.reveal(), password }
}
