import { partitionName } from '../cluster/snapshot.js'
import type { DiskLog } from '../recovery/incident/event.js'
import { missingFrom, rangesOf } from '../recovery/incident/observe-partitions.js'
import { readLog } from '../recovery/missing-brokers/held-logs.js'
import { counted } from '../text/wording.js'
import { openDisk } from './perform-save.js'
import type { LocalJob, LocalPerformer, StepOutcome } from './performing.js'

/** Reads the logs of a broker's unavailable replicas from its mounted directories, and compares them with their leaders'. */
export async function inspect({ guide, action }: LocalJob<'inspect'>, performer: LocalPerformer): Promise<StepOutcome> {
  const { broker, mounts } = action
  const { snapshot, planning } = guide.view
  const isUp = planning.brokers.get(broker) === 'up'
  const states = snapshot.partitions.filter(({ offlineReplicas }) => !isUp || offlineReplicas.includes(broker))
  const { replicas, warnings } = await openDisk(mounts, snapshot, states)
  const found = new Map(replicas.map((replica) => [partitionName(replica.elected), replica]))
  const onDisk = states.filter((state) => found.has(partitionName(state)))
  const led = onDisk.filter(({ leader }) => leader !== null)
  const options = { durationMs: performer.requestTimeoutMs, history: true, placements: false }
  const evidences = led.length === 0 ? [] : ((await performer.cluster?.readReplicaLogs(led, options)) ?? [])
  const leaders = new Map(
    evidences.map((read) => [partitionName(read.state), readLog(Number(read.state.leader), read)]),
  )
  const notes = [...warnings]
  const logs = onDisk.flatMap((state): DiskLog[] => {
    const name = partitionName(state)
    const { logs: stored = [], unreadable = [], hasCurrent = false } = found.get(name) ?? {}
    const [current] = stored
    const problems = [
      ...unreadable,
      ...stored.flatMap(({ doubt }) => doubt ?? []),
      ...(hasCurrent && stored.length <= 1
        ? []
        : ['it has a -stray, -future or -delete folder: save that with salvage take --log-dir']),
    ]
    notes.push(...problems.map((problem) => `${name}: ${problem}`))
    const leader = leaders.get(name) ?? null
    const matters = current !== undefined && (leader === null || missingFrom(leader, rangesOf(current.log)).length > 0)
    return [
      ...(current === undefined ? [] : [{ state, log: current.log, matters }]),
      ...(problems.length === 0 ? [] : [{ state, log: null, matters: true }]),
    ]
  })
  return {
    isDone: true,
    text: `Read ${counted(onDisk.length, 'log')} on the disk of broker ${broker}.`,
    notes,
    events: [{ type: 'diskRead', broker, mounts, logs, at: performer.clock.now() }],
  }
}
