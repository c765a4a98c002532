/** Kafka's security protocols. The index of each is its id in the metadata log. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number]

export function isSecurityProtocol(name: string): name is SecurityProtocol {
  return SECURITY_PROTOCOLS.some((protocol) => protocol === name)
}
