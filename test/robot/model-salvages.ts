import type { Assessment } from '../../src/assessment/assessment.js'
import type { Action, Step } from '../../src/assessment/steps/step.js'
import { rangesToReplay } from '../../src/incident/ledger/ledger.js'
import type { DiskLog, IncidentEvent, PartitionRanges } from '../../src/incident/state/event.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { missingFrom } from '../../src/kafka/replication/log-ranges.js'
import { rangesOf } from '../../src/kafka/replication/loss.js'
import { commonRanges, offsetsIn, withoutRanges } from '../../src/kafka/replication/ranges.js'
import { hostPath } from '../../src/lib/files/host-path.js'
import { mergeRangesByPartition } from '../../src/recovery/drive/perform/record-salvage.js'
import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { epochSpans, withAppended } from '../../src/simulator/model/replica-log.js'
import { logOf } from './model-cluster.js'
import { idAt, idsOnLeader, nameOf, partitionOf, type RecordId } from './records.js'
import type { Disk, Replica, World } from './world.js'

interface Performed {
  readonly isDone: boolean
  readonly text: string
  /** What is recorded before the work, and so also by a killed run. */
  readonly begun?: IncidentEvent
  readonly events: readonly IncidentEvent[]
}

interface SavedRecord {
  readonly id: RecordId
  /** Its offset in the log from which it was saved. */
  readonly offset: number
}

export function mountOf({ broker, path }: Disk): string {
  return `/mnt/${broker}${path}`
}

/** The steps that move records, done on the model with the events that src/guide/ records. A salvage is its records' ids. */
export class ModelSalvages {
  readonly #folders = new Map<string, readonly SavedRecord[]>()

  constructor(private readonly world: World) {}

  has(folder: string): boolean {
    return this.#folders.has(folder)
  }

  records(): RecordId[] {
    return [...this.#folders.values()].flat().map(({ id }) => id)
  }

  /** Null: the step moves no records. */
  perform(assessment: Assessment, step: Step, at: Date, isKilled = false): Performed | null {
    const { action } = step
    if (action.kind === 'copy') return this.#copy(assessment, action, at, isKilled)

    if (action.kind === 'inspect') return this.#inspect(assessment, action, at)
    if (action.kind === 'save') return this.#save(step, action, at)
    return action.kind === 'produce' ? this.#produce(assessment, step, action, at) : null
  }

  /** A disk that its broker uses is not mounted. */
  #mounted(mounts: readonly string[]): Replica[] {
    const pathsTo = (disk: Disk) => [mountOf(disk), hostPath(disk.broker), hostPath(disk.broker, disk.path)]
    const disks = this.world.disks.filter((disk) => pathsTo(disk).some((path) => mounts.includes(path)))
    if (disks.some((disk) => this.world.isLive(disk))) throw new Error('a step reads a disk that is no longer mounted')
    return disks.flatMap((disk) =>
      this.world.replicasOn(disk).map(({ partition, log }) => ({ partition, log: { ...log, logDir: mountOf(disk) } })),
    )
  }

  #inspect({ reading }: Assessment, { broker, mounts }: Extract<Action, { kind: 'inspect' }>, at: Date): Performed {
    const isUp = reading.planning.brokers.get(broker) === 'up'
    const logs = this.#mounted(mounts).flatMap(({ partition, log: stored }): DiskLog[] => {
      const state = reading.snapshot.partitions.find((one) => partitionName(one) === nameOf(partition))
      if (state === undefined || !(isUp ? state.offlineReplicas : state.replicas).includes(broker)) return []
      const log = logOf(broker, stored)
      const { leader } = partition.registration.current
      const matters = leader < 0 || missingFrom(logOf(leader, partition.log(leader)!), rangesOf(log)).length > 0
      return [{ state, log, matters }]
    })
    const brokerEpoch = reading.snapshot.controllers?.history?.brokers.get(broker)?.epoch
    const marks = { stop: this.world.stopOf(broker), ...(brokerEpoch === undefined ? {} : { brokerEpoch }) }
    return {
      isDone: true,
      text: `Read ${logs.length} logs.`,
      events: [{ type: 'diskRead', broker, mounts, logs, marks, at }],
    }
  }

  /** A killed copy has replaced the first half of its logs. */
  #copy(assessment: Assessment, action: Extract<Action, { kind: 'copy' }>, at: Date, isKilled: boolean): Performed {
    const { broker, dirs, from, logs } = action
    const [sources, targets] = [this.#mounted(from.mounts), this.#mounted(dirs)]
    for (const copied of isKilled ? logs.slice(0, Math.ceil(logs.length / 2)) : logs) {
      const isIt = ({ partition }: Replica) => nameOf(partition) === partitionName(copied)
      const { partition } = targets.find(isIt)!
      partition.setLog(broker, { ...sources.find(isIt)!.log, logDir: partition.log(broker)!.logDir })
      for (const { unfilled } of this.world.disksOf(broker)) unfilled.delete(partition)
    }
    const begun: IncidentEvent = { type: 'logsReplaced', broker, partitions: logs, folder: '/copy', at }
    const { events } = this.#inspect(assessment, { kind: 'inspect', broker, mounts: dirs }, at)
    const tried: IncidentEvent = { type: 'copyTried', broker, partitions: logs, at }
    return { isDone: true, text: `Copied ${logs.length} logs.`, begun, events: [...events, tried] }
  }

  #save({ accept }: Step, { disk, records }: Extract<Action, { kind: 'save' }>, at: Date): Performed {
    const { world } = this
    const readable = (broker: number): readonly Replica[] => {
      if (disk !== null) return disk.broker === broker ? this.#mounted(disk.mounts) : []
      return world.disksOf(broker).flatMap((one) => (world.isLive(one) ? world.replicasOn(one) : []))
    }
    const copied: SavedRecord[] = []
    const damaged: (PartitionRanges & { broker: number })[] = []
    const parts = records.flatMap(({ replicas, ...place }) =>
      replicas.map(({ broker, ranges }) => {
        const replica = readable(broker).find(({ partition }) => nameOf(partition) === partitionName(place))
        const held = replica === undefined ? [] : epochSpans(replica.log)
        const found = commonRanges(
          ranges,
          held.map(({ epoch, start, end }) => ({ epoch, from: start, to: end - 1 })),
        )
        for (const { epoch, from, to } of found) {
          for (let offset = from; offset <= to; offset++)
            copied.push({ id: idAt(replica!.partition, epoch!, offset), offset })
        }
        const gone = replica === undefined ? [] : withoutRanges(ranges, found)
        if (gone.length > 0) damaged.push({ ...place, broker, ranges: gone })
        return { ...place, wanted: ranges, ranges: found }
      }),
    )
    const saved = mergeRangesByPartition(parts.filter(({ ranges }) => ranges.length > 0))
    const lacking = mergeRangesByPartition(parts.map((part) => ({ ...part, ranges: part.wanted })))
      .map((wanted) => {
        const held = saved.find((one) => partitionName(one) === partitionName(wanted))?.ranges ?? []
        return { ...wanted, ranges: withoutRanges(wanted.ranges, held) }
      })
      .filter(({ ranges }) => ranges.length > 0)
    const folder = `/salvages/${this.#folders.size + 1}`
    this.#folders.set(folder, copied)
    const isGivenUp = lacking.length > 0 && accept.includes('salvageIncomplete')
    const events: IncidentEvent[] = [{ type: 'saved', folder, partitions: saved, at }]
    // A replica that can be read, and no longer has the offsets, counts as damaged. One that is out of reach does not.
    events.push({ type: 'damageFound', replicas: damaged, at })
    if (isGivenUp) events.push({ type: 'recordsGivenUp', partitions: lacking, at })
    const text = `Saved ${copied.length} records to ${folder}; ${offsetsIn(lacking.flatMap(({ ranges }) => ranges))} not read.`
    return { isDone: lacking.length === 0 || isGivenUp, text, events }
  }

  /**
   * As salvage produce does, it sends what the named folders hold and the leader lacks, as an original or a copy. It
   * leaves out the offsets below the log start.
   */
  #produce(
    { reading, incident }: Assessment,
    step: Step,
    { folders }: Extract<Action, { kind: 'produce' }>,
    at: Date,
  ): Performed {
    const saved = folders.flatMap((folder) => this.#folders.get(folder) ?? [])
    let sent = 0
    const partitions = step.partitions.flatMap(({ topic, partition: index }) => {
      const partition = this.world.cluster.partition(topic, index)!
      if (!this.world.accepts(partition)) return []
      const present = idsOnLeader(partition)
      const { logStartOffset } = partition.log(partition.registration.current.leader)!
      const undeleted = new Set(saved.flatMap(({ id, offset }) => (offset < logStartOffset ? [] : id)))
      const lacking = [...undeleted].filter((id) => partitionOf(id) === nameOf(partition) && !present.includes(id))
      if (lacking.length > 0) this.#append(partition, lacking, at)
      sent += lacking.length
      const watched = incident.progress.partitions.find((one) => partitionName(one) === nameOf(partition))!
      return [
        {
          topic,
          partition: index,
          records: { within: () => lacking.length, requestedOutside: () => 0 },
          ranges: rangesToReplay(watched, reading.missingFolders),
        },
      ]
    })
    const isDone = partitions.length === step.partitions.length
    return { isDone, text: `Replayed ${sent} records.`, events: [{ type: 'produced', partitions, at }] }
  }

  #append(partition: SimulatedPartition, ids: readonly RecordId[], at: Date): void {
    const { leader, leaderEpoch } = partition.registration.current
    const log = partition.log(leader)!
    const records = ids.map((id, index) => ({
      offset: log.logEndOffset + index,
      timestamp: at.getTime(),
      key: null,
      value: Buffer.from(JSON.stringify({ id })),
      headers: [],
    }))
    const [batch] = batchesIn(encodeBatch({ records, leaderEpoch, compression: 'none' }))
    partition.written.produce(log, batch!, at.getTime())
    partition.setLog(leader, withAppended(log, ids.length))
    this.world.controller.replication.catchUp(partition)
  }
}
