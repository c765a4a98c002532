import { once } from 'es-toolkit/function'
import type { SaslSettings } from '../../config/sasl-settings.js'
import type { SaslLogin } from '../../protocol/transport/settings.js'

/** Converts SASL settings to a login for the transport. A mechanism's code is loaded at its first login. */
export function saslLogin(settings: SaslSettings): SaslLogin {
  switch (settings.mechanism) {
    case 'OAUTHBEARER': {
      const tokens = once(async () => (await import('./oauth-token.js')).oauthTokens(settings))
      return { mechanism: 'OAUTHBEARER', handler: settings.handler, token: async () => (await tokens())() }
    }
    case 'GSSAPI': {
      const kerberos = once(async () => (await import('./kerberos.js')).kerberosLogins(settings))
      return { mechanism: 'GSSAPI', begin: async (host) => (await kerberos())(host) }
    }
    case 'AWS_MSK_IAM': {
      const signer = once(async () => (await import('./aws-iam.js')).iamSigner(settings))
      return settings.asBearerToken
        ? { mechanism: 'OAUTHBEARER', handler: 'aws', token: async (host) => (await signer()).token(host) }
        : { mechanism: 'AWS_MSK_IAM', payload: async (host) => (await signer()).payload(host) }
    }
    default:
      return { mechanism: settings.mechanism, username: settings.username, password: settings.password.reveal() }
  }
}
