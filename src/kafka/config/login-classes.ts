const KAFKA = 'org.apache.kafka.common.security'

/** JAAS login modules, by the mechanism that they belong to. */
export const LOGIN_MODULES = {
  password: [`${KAFKA}.plain.PlainLoginModule`, `${KAFKA}.scram.ScramLoginModule`],
  oauth: [`${KAFKA}.oauthbearer.OAuthBearerLoginModule`],
  kerberos: ['com.sun.security.auth.module.Krb5LoginModule'],
  iam: ['software.amazon.msk.auth.iam.IAMLoginModule'],
} as const

/** Kafka's own handler for OAUTHBEARER, and its former name. */
export const KAFKA_OAUTH_HANDLERS = [
  `${KAFKA}.oauthbearer.OAuthBearerLoginCallbackHandler`,
  `${KAFKA}.oauthbearer.secured.OAuthBearerLoginCallbackHandler`,
] as const
export const STRIMZI_HANDLER = 'io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler'
export const IAM_OAUTH_HANDLER = 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler'

/** The Java classes that this program reimplements, by the setting that names them. Any other class is refused. */
export const LOGIN_CLASSES = {
  'sasl.login.callback.handler.class': [...KAFKA_OAUTH_HANDLERS, STRIMZI_HANDLER, IAM_OAUTH_HANDLER],
  'sasl.client.callback.handler.class': ['software.amazon.msk.auth.iam.IAMClientCallbackHandler', IAM_OAUTH_HANDLER],
  'sasl.login.class': [`${KAFKA}.kerberos.KerberosLogin`],
} as const

export const SUPPORTED_LOGINS = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI, AWS_MSK_IAM, OAUTHBEARER'
