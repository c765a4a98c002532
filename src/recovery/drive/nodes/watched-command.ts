import { setTimeout as sleep } from 'node:timers/promises'
import type { Assessment } from '../../../assessment/assessment.js'
import { nullIfUnreadable } from '../../../hosts/files.js'
import type { Hosts } from '../../../hosts/hosts.js'
import { type CommandResult, type RunCommandOptions, runCommand } from '../../../hosts/run-command.js'
import { configuredStallMs } from '../../../kafka/config/hold-time.js'
import { unlessStopped } from '../../../lib/deadline.js'
import { errorText } from '../../../lib/text/error-text.js'
import { MEASURE_EVERY_MS, measureShutdown } from '../../wait/shutdown.js'
import { type Measurement, WaitMeter } from '../../wait/wait-meter.js'
import type { HostCommand, Operator } from '../ports/operator.js'
import { brokerDiskAccess } from '../ports/performing.js'
import type { BrokerStartState } from './start-watch.js'

/** Measures a command's effect on its host. Resolves to null if the host cannot be read. */
export type HostProbe = () => Promise<(Measurement & Partial<Pick<BrokerStartState, 'kind'>>) | null>

export function shutdownProbe(broker: number | null, assessment: Assessment, hosts: Hosts | undefined): HostProbe {
  return async () => {
    if (broker === null || assessment.reading.hostsVia === undefined) return null
    const disks = brokerDiskAccess(hosts, assessment)
    const layout = await disks.layoutOf(broker).catch(nullIfUnreadable)
    return layout && measureShutdown(disks, layout.logDirs)
  }
}

interface WatchedCommandOptions extends Partial<Pick<RunCommandOptions, 'timeLimitMs' | 'signal' | 'onStdout'>> {
  readonly probe?: HostProbe | undefined
}

/**
 * Runs a profile's command, and reports its progress. Without a time limit, a person decides how long to wait, and an
 * unattended run waits until the command stalls. The command is then left running, since it may be in the middle of a
 * change. A time limit ends a command, except one that shuts a broker down: a broker that is killed during its clean
 * shutdown has to recover its logs, and loses its place in the ELR.
 *
 * The inspect command only reads, and the recovery can do without it. It is ended once it has stopped printing.
 */
export async function runWatchedCommand(
  operator: Operator,
  command: HostCommand,
  { probe, ...options }: WatchedCommandOptions,
): Promise<CommandResult> {
  const [meter, begunMs] = [new WaitMeter(configuredStallMs()), performance.now()]
  const [stalled, ended] = [new AbortController(), new AbortController()]
  const [hasLimit, onlyReads] = [options.timeLimitMs !== undefined, command.name === 'inspect']
  let lines = 0
  const onLine = (line: string): void => {
    lines += 1
    operator.progress({ type: 'output', line })
  }
  const watch = async (): Promise<void> => {
    for (;;) {
      await sleep(MEASURE_EVERY_MS, null, { signal: ended.signal }).catch(() => null)
      const measured = probe === undefined || ended.signal.aborted ? null : await unlessStopped(probe(), ended.signal)
      if (ended.signal.aborted) return
      const ranMs = performance.now() - begunMs
      // A command such as `systemctl stop` is silent while it works, so it counts as active unless its broker has failed.
      const activity = onlyReads ? { lines } : measured?.kind === 'failed' ? {} : { ranMs }
      // A wait's text, such as "has not joined the cluster yet", is left out, since the cluster is not read meanwhile.
      const text = measured?.kind === 'waiting' ? '' : (measured?.text ?? '')
      const progress = meter.after({ ...measured, text, activity }, ranMs)
      operator.progress({ type: 'waiting', ...progress })
      // A stalled change is still awaited if a person answers the prompts (`takesTimeToAnswer`), and can interrupt it.
      if (progress.stall !== null && !hasLimit && (onlyReads || !operator.takesTimeToAnswer)) return stalled.abort()
    }
  }
  operator.progress({ type: 'running', command })
  const outlivesTimeout = hasLimit ? command.name === 'stop' || command.name === 'restart' : !onlyReads
  const running = runCommand(command.argv, {
    signal: operator.stop,
    onLine,
    timeout: stalled.signal,
    outlivesTimeout,
    ...options,
  })
  // A failed measurement must not end this program, whose exit would kill the command.
  const watching = watch().catch((error: unknown) => {
    operator.progress({ type: 'warning', text: `the command's progress cannot be measured: ${errorText(error)}` })
  })
  const result = await running
  ended.abort()
  await watching
  return result
}
