import { ConfigError } from './config-error.js'

/**
 * How long a broker that was stopped to protect records must stay down before its stop counts as confirmed. The wait
 * shows whether a supervisor such as systemd restarts it. Null means the default.
 * @throws ConfigError
 */
export function configuredHoldMs(env: Readonly<Record<string, string | undefined>> = process.env): number | null {
  const text = env.KAFKA_RECOVERY_HOLD_MS ?? ''
  if (/^\d{0,9}$/.test(text)) return text === '' ? null : Number(text)
  throw new ConfigError('KAFKA_RECOVERY_HOLD_MS: has to be a whole number of milliseconds, such as 30000')
}

const STALL_MS = 300_000

/** How long an unattended run waits without any progress before it gives up. @throws ConfigError */
export function configuredStallMs(): number {
  const text = process.env.KAFKA_RECOVERY_STALL_MS ?? ''
  if (/^([1-9]\d{0,8})?$/.test(text)) return text === '' ? STALL_MS : Number(text)
  throw new ConfigError('KAFKA_RECOVERY_STALL_MS: has to be a whole number of milliseconds above 0, such as 300000')
}
