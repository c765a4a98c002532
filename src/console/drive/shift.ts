import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../assessment/steps/save-rate.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { untilStopped } from '../../recovery/drive/ports/operator.js'
import type { DrivePorts } from '../../recovery/drive/ports/performing.js'
import type { ConsoleControl } from '../app/screen.js'
import { type ConsoleData, programIn } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import type { Question } from '../state/ui-state.js'

type Control = ConsoleControl<ConsoleData>

/** One step, election or command of this console, from its first question to its result. */
export interface Shift {
  /** Aborted by ctrl-c, by leaving, and if other work has begun during a question. */
  readonly stop: AbortSignal
  readonly isHeld: boolean
  /** From now on nothing else may begin, and leaving waits for this work. */
  hold(): void
  /** Ends that. Called in the same turn that shows the result, so that `q` at the result asks nothing. */
  release(): void
  /** The leaders that the next reading shows for these partitions did not come back by themselves. */
  electing(partitions: readonly TopicPartition[]): void
  /** Ends `electing` with the next reading. Work of several steps calls it after each. */
  settle(): void
  /** Whether the operator types this text. `otherwise`: what any other answer does, if it does not cancel. */
  typed(text: string, body: Question['body'], otherwise?: string): Promise<boolean>
}

/** Does the work unless other work is in progress. Nothing is awaited before it begins. */
export async function inShift(
  control: Control,
  { runs, live }: ConsoleServices,
  work: (shift: Shift) => Promise<void>,
): Promise<void> {
  if (runs.isBusy(control)) return
  const abort = new AbortController()
  const { signal: stop } = abort
  const whenRead: (() => void)[] = []
  const settle = (): void => {
    for (const done of whenRead.splice(0)) live.readNow().then(done, done)
  }
  let over: (() => void) | null = null
  let end = (): void => {}
  const ended = new Promise<void>((resolve) => {
    end = resolve
  })
  const held = (given: () => void): Promise<void> => {
    over = given
    return ended
  }
  try {
    await work({
      stop,
      get isHeld() {
        return over !== null
      },
      hold() {
        if (over !== null || stop.aborted) return
        if (runs.isBusy(control)) abort.abort()
        else void runs.hold(control, held, abort)
      },
      release() {
        over?.()
        over = null
      },
      electing: (partitions) => void whenRead.push(live.electing(partitions)),
      settle,
      async typed(expected, body, otherwise) {
        if (stop.aborted) return false
        const question = {
          label: `Type: ${expected}`,
          expected,
          body,
          ...(otherwise === undefined ? {} : { otherwise }),
        }
        return (await untilStopped(control.ask(question), stop).catch(() => null)) !== null
      },
    })
  } finally {
    end()
    settle()
  }
}

/** The cluster and this machine, as the console hands them to the driver. */
export function drivePortsIn(data: ConsoleData, services: ConsoleServices): DrivePorts {
  const { cluster, journals, recordPorts, readOnly, requestTimeoutMs, stepTools } = services
  return {
    ...recordPorts,
    cluster,
    journals,
    readOnly,
    requestTimeoutMs,
    clock: systemClock,
    folders: stepTools.folders,
    clusterName: data.place.name,
    commandOf: (...words) => programIn(data)(words),
    maxBytesPerSecond: DEFAULT_MAX_BYTES_PER_SECOND,
    replayRate: stepTools.replayRate,
  }
}
