import type { Disks } from '../../../hosts/disks.js'
import { type CommandResult, commandExitText, commandSucceeded } from '../../../hosts/run-command.js'
import type { NodeChange } from '../../../hosts/supervisor.js'
import type { Clock } from '../../../lib/clock.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import type { HostCommand, Operator } from '../ports/operator.js'
import { awaitChange } from './await-change.js'
import { readingMeanwhile } from './read-meanwhile.js'
import { type HostProbe, runWatchedCommand } from './watched-command.js'

export interface ChangePorts {
  readonly operator: Operator
  readonly disks: Disks
  readonly clock: Clock
  readonly timeLimitMs: number | undefined
  /** Measures the effect of a command while it runs. */
  readonly probe?: HostProbe
  /** Is called with a sentence about the result of each command and each wait. */
  readonly onResult?: (text: string, command?: CommandResult) => void
}

/** Performs one confirmed change, and shows its commands and waits. @throws InputFileError in one line */
export function performChange(name: HostCommand['name'], change: NodeChange, ports: ChangePorts): Promise<void> {
  const { operator, disks, clock, timeLimitMs, probe, onResult } = ports
  const wait = readingMeanwhile((check) => awaitChange(check, operator, clock, timeLimitMs), disks, clock)
  return change.perform({
    disks,
    async run(argv) {
      const result = await runWatchedCommand(operator, { name, argv }, { timeLimitMs, probe })
      const text = `The ${name} command: ${commandExitText(result)}.`
      onResult?.(text, result)
      if (!commandSucceeded(result)) throw new InputFileError(text)
    },
    async waitFor(check) {
      await wait(check)
      onResult?.(`The supervisor has applied the ${name}.`)
    },
  })
}
