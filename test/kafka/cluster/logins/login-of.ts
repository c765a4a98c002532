import { saslLogin } from '../../../../src/kafka/cluster/logins/sasl-login.js'
import type { SaslLogin } from '../../../../src/kafka/protocol/transport/settings.js'
import { connectionOf } from '../../config/command-configs.js'

/** The login that these client properties describe. */
export async function loginOf(
  lines: readonly string[],
  folder?: string,
  env?: Record<string, string>,
): Promise<SaslLogin> {
  const { security } = (await connectionOf(lines, folder, env)).settings
  if (!('sasl' in security)) throw new Error('no login')
  return saslLogin(security.sasl)
}
