import type { KerberosSettings, TicketSource } from '../../config/kerberos-settings.js'
import type { GssError } from './gss-context.js'

/** The first code of MIT's error table krb5. The protocol's error numbers (RFC 4120, 7.5.9) count from it. */
const KRB5 = -1765328384

const CAUSES = {
  unknownClient: [6], // C_PRINCIPAL_UNKNOWN
  unknownService: [7], // S_PRINCIPAL_UNKNOWN
  lockedClient: [1, 18, 23], // NAME_EXP, CLIENT_REVOKED, KEY_EXP
  wrongKey: [24, 31], // KDC_ERR_PREAUTH_FAILED, BAD_INTEGRITY
  expired: [32], // TKT_EXPIRED
  clockSkew: [33, 37, 148], // TKT_NYV, SKEW, KDCREP_SKEW
  noTicket: [141, 195], // CC_NOTFOUND, FCC_NOFILE
  noKey: [181, 210], // KT_NOTFOUND, KRB5_PREAUTH_FAILED
  noKdc: [156], // KDC_UNREACH
  noRealm: [154, 220, 224], // REALM_UNKNOWN, REALM_CANT_RESOLVE, CONFIG_NODEFREALM
} as const

type Cause = keyof typeof CAUSES

function causeOf({ minor, routine }: GssError): Cause | null {
  const known = (Object.keys(CAUSES) as Cause[]).find((cause) => CAUSES[cause].some((code) => KRB5 + code === minor))
  if (known !== undefined) return known
  return routine === 'credentialsExpired' ? 'expired' : routine === 'noCredentials' ? 'noTicket' : null
}

/** Whether the broker's principal may exist under another name, or in another realm. */
export function isUnknownService(error: GssError): boolean {
  return causeOf(error) === 'unknownService' || causeOf(error) === 'noRealm'
}

export function isWrongKey(error: GssError): boolean {
  return causeOf(error) === 'wrongKey'
}

/** One line: the cause, and what to do. `service`: the broker's principal without its realm. */
export function kerberosFailure(
  error: GssError,
  source: TicketSource,
  service: string,
  { principal }: KerberosSettings,
): string {
  const client = principal ?? 'the principal'
  const place =
    source.kind === 'keytab'
      ? `the keytab ${source.path}`
      : `the ticket cache${source.name === null ? '' : ` ${source.name}`}`
  const words = error.message
  switch (causeOf(error)) {
    case 'expired':
      return `the ticket in ${place} has expired; run kinit`
    case 'clockSkew':
      return 'the clocks of this host and the KDC differ too much (clock skew); synchronize them'
    case 'unknownService':
      return `the KDC does not know ${service}; check sasl.kerberos.service.name, and connect by the host name in the broker's principal`
    case 'unknownClient':
      return `the KDC does not know ${client} of ${place}; check option principal of sasl.jaas.config`
    case 'lockedClient':
      return `the KDC reports ${client} as locked or expired (${words}); ask the KDC's administrator`
    case 'wrongKey':
      return `the KDC rejects the key in ${place}; export the keytab again`
    case 'noTicket':
    case 'noKey':
      return source.kind === 'keytab'
        ? `${place} has no key for ${client}; compare option principal with klist -k`
        : `${place} has no ticket${principal === null ? '' : ` for ${client}`}; run kinit`
    case 'noKdc':
      return `no KDC answers (${words}); check krb5.conf and the network`
    case 'noRealm':
      return `the realm is not configured (${words}); check krb5.conf, or set KRB5_CONFIG`
    case null:
      return `${words}; check ${place} and krb5.conf`
  }
}
