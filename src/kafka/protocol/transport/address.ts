import { isIP } from 'node:net'

export interface BrokerAddress {
  readonly host: string
  readonly port: number
  /** The name in the broker's certificate and Kerberos principal, where it is reached at another address (tunnel). */
  readonly certificateName?: string
}

/** Formats an address as `parseEndpoint` reads it: `host:port` or `[::1]:port`. */
export function formatAddress({ host, port }: { host: string; port: number }): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`
}
