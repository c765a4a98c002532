import type { Settings } from './server-properties.js'

const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'
export const CONTROLLER_PASSWORD = 'secret-of-the-controllers'
/** The login of the nodes themselves, and a superuser. */
export const NODE_USER = 'node'

/**
 * `config` for a cluster whose controller listener demands SASL PLAIN. The brokers' listener needs no login and is a
 * superuser's. `users` may do what ACLs allow (askAsAdmin); every password is CONTROLLER_PASSWORD.
 */
export function controllerLogins(users: readonly string[]): Settings {
  const accepted = [NODE_USER, ...users].map((user) => `user_${user}="${CONTROLLER_PASSWORD}"`).join(' ')
  return {
    'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.controller.plain.sasl.jaas.config': `${MODULE} required username="${NODE_USER}" password="${CONTROLLER_PASSWORD}" ${accepted};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:ANONYMOUS;User:${NODE_USER}`,
  }
}
