import { describe, expect, it } from 'vitest'
import { diskLogsIn, NO_DISK_LOGS } from '../../../src/assessment/comparison/disk-logs.js'
import type { PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import type { Declaration } from '../../../src/incident/detectors/declarations.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { disksLeftUnread } from '../../../src/incident/detectors/unread-disks.js'
import type { DiskLog, IncidentEvent } from '../../../src/incident/state/event.js'
import { type Incident, NO_PROGRESS, type Progress } from '../../../src/incident/state/progress.js'
import { update } from '../../../src/incident/update.js'
import { mergeProgress } from '../../../src/incident/updates/merge.js'
import type { BrokerHistory } from '../../../src/kafka/cluster/controllers/facts.js'
import { diskLog, type PartitionEvidence, reportedLog } from '../../../src/kafka/cluster/replica-log.js'
import { notRead } from '../../recovery/scenario-evidence.js'
import { CONTEXT, logTo, outage, withDisk } from './on-disk.js'

const [BEFORE, READ_AT, AFTER] = [new Date(1_000), new Date(2_000), new Date(3_000)]
const NONE: Incident = { remembered: NOTHING_REMEMBERED, progress: NO_PROGRESS }

function declared(changes: Partial<Declaration> = {}): IncidentEvent {
  const fact = { broker: 1, disks: 'readable', logDir: null, mounts: ['/mnt'], at: AFTER, by: 'operator' } as const
  const declarations = [{ ...fact, phase: 'down', lastLed: null, ...changes } as const]
  return { type: 'declared', declarations, isOldDiskBack: false, at: AFTER }
}

function recorded(later: readonly IncidentEvent[] = [], read: Partial<DiskLog> = {}): Incident {
  const logs = [{ state: outage().state, log: logTo(1, 100), matters: true, ...read }]

  const events: IncidentEvent[] = [
    declared({ at: BEFORE }),
    { type: 'diskRead', broker: 1, mounts: ['/mnt'], logs, at: READ_AT },
  ]
  return [...events, ...later].reduce(update, NONE)
}

function attached(incident: Incident, evidence = outage(), registeredAt = BEFORE) {
  const broker: BrokerHistory = { epoch: 7, registeredAt, directories: [], replaced: [] }
  const history = { since: null, brokers: new Map([[1, broker]]), partitions: new Map() }
  const [replica] = diskLogsIn(
    incident,
    { controllers: { uncleanLeaderElection: null, history } },
    new Set(),
  )(evidence).replicas
  if (diskLog(replica) !== undefined) expect(reportedLog(replica)).toBeUndefined()
  return diskLog(replica)
}

describe("the log on a stopped broker's disk", () => {
  it('joins the evidence of its replica', () => {
    expect(attached(recorded())).toEqual({ log: logTo(1, 100), isWhole: true })
    expect(attached(recorded([declared({ disks: 'intact', mounts: [] })]))).toBeDefined()
    expect(attached(recorded(), outage({ leaderEpoch: 5 }))).toBeDefined()
  })

  it('costs nothing where no disk was read', () => {
    expect(diskLogsIn(update(NONE, declared()), {}, new Set())).toBe(NO_DISK_LOGS)
    const other = outage({ partition: 1 })
    expect(diskLogsIn(recorded(), {}, new Set())(other)).toBe(other)
  })

  const running = (cause: 'fenced' | 'late'): PartitionEvidence => ({ ...outage(), replicas: [notRead(1, cause)] })
  it.each<[string, Parameters<typeof attached>]>([
    ['the topic was created again', [recorded(), outage({ topicId: 'other' })]],
    ['the broker is fenced', [recorded(), running('fenced')]],
    ['the broker is up and late', [recorded(), running('late')]],
    ['the broker has led since', [recorded(), outage({ leaderEpoch: 6 })]],
    ['the broker may have caught up since', [recorded(), outage({ leaderEpoch: 5, lastKnownElr: [2] })]],
    ['the broker has registered since', [recorded(), outage(), AFTER]],

    ['the disk is declared emptied', [recorded([declared({ disks: 'emptied', mounts: [] })])]],
    ['the disk is declared gone', [recorded([declared({ disks: 'gone', mounts: [] })])]],
    ['one directory is declared emptied', [recorded([declared({ disks: 'emptied', logDir: '/a' })])]],
    ['another disk is named', [recorded([declared({ mounts: ['/other'] })])]],
  ])('is left out once %s', (_, given) => {
    expect(attached(...given)).toBeUndefined()
  })

  it('comes with an imported record, unless this machine has seen the broker run since', () => {
    const { remembered, progress } = recorded()
    const id = BEFORE.toISOString()
    const importedBy = (local: Partial<Progress>) =>
      attached({ remembered, progress: mergeProgress({ ...NO_PROGRESS, id, ...local }, { ...progress, id }) })
    expect(importedBy({ nodes: [{ id: 1, ranAfter: BEFORE }] })).toBeDefined()
    expect(importedBy({ nodes: [{ id: 1, ranAfter: AFTER }] })).toBeUndefined()
    expect(
      importedBy({ disks: [{ broker: 1, read: [], isGivenUp: false }], nodes: [{ id: 1, ranAfter: AFTER }] }),
    ).toBeUndefined()
  })

  it('is not whole if it is damaged, or its disk has no record at all', () => {
    expect(attached(recorded([], { isDamaged: true }))?.isWhole).toBe(false)
    expect(attached(recorded([], { log: logTo(1, 0) }))?.isWhole).toBe(false)
  })
})

describe('a plan with such a log', () => {
  const noRole = outage({ elr: [2], lastKnownElr: [] })
  const stale = { ...logTo(1, 100), epochs: [{ epoch: 2, startOffset: 0 }] }
  it.each<[string, PartitionEvidence, number | null, number, string[], boolean]>([
    ['holds more', withDisk(logTo(1, 100)), 20, 20, ['committedLoss', 'betterMissing', 'loss'], true],
    ['holds the same', withDisk(logTo(1, 80)), 0, 0, [], false],
    [
      'has only older offsets that retention deleted',
      withDisk(logTo(1, 80), true, outage({}, logTo(2, 80, 30))),
      0,
      0,
      [],
      false,
    ],
    ['is damaged', withDisk(logTo(1, 80), false), null, 0, ['betterMissing', 'loss'], true],
    [
      'is damaged and longer',
      withDisk(logTo(1, 90), false),
      null,
      10,
      ['committedLoss', 'betterMissing', 'loss'],
      true,
    ],
    [
      'has no role and holds more',
      withDisk({ ...logTo(1, 100), highWatermark: 80 }, true, noRole),
      20,
      20,
      ['betterMissing', 'loss'],
      true,
    ],
    ['has no role and an old branch', withDisk({ ...stale, highWatermark: 0 }, true, noRole), 100, 100, ['loss'], true],
  ])('counts a disk that %s', (_, evidence, known, atLeast, codes, isUnsaved) => {
    const planned = planPartition(evidence, CONTEXT) as PlannedPartition
    expect(planned).toMatchObject({ designatedLeader: 2, loss: { known, atLeast } })
    expect(planned.warnings.map(({ code }) => code)).toEqual(codes)
    expect(disksLeftUnread([planned], null, () => false).length > 0).toBe(isUnsaved)
  })

  it('never elects it', () => {
    const choice = { designatedLeader: 1, by: 'hand' } as const
    expect(planPartition(withDisk(logTo(1, 100)), CONTEXT, choice)).toMatchObject({ code: 'noCandidate' })
  })
})
