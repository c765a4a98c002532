import type { RepairMethod } from '../../assessment/repair/method.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import type { AllOption, JsonOption } from './connection.js'
import type { AcceptOption } from './recovery.js'
import type { SalvageBeforeOption } from './salvage.js'

/** What `--run` may name: the profile's commands, and the election that the safe order needs. */
export const RUNNABLE = ['checkDisk', 'stop', 'elect', 'start', 'restart'] as const

export interface RepairCommandOptions
  extends ConnectionOptions,
    JsonOption,
    AllOption,
    AcceptOption,
    SalvageBeforeOption {
  readonly broker: number
  readonly logDir: string
  readonly method?: RepairMethod
  readonly run?: (typeof RUNNABLE)[number]
  readonly writeOff?: readonly string[]
  readonly dryRun?: boolean
  readonly watch?: boolean
  readonly yes?: boolean
  /** ms */
  readonly timeLimitMs?: number
}

/** As given: without a directory the broker's are listed. */
export type RepairGiven = Omit<RepairCommandOptions, 'logDir'> & { readonly logDir?: string }
