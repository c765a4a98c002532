import { type PartitionState, partitionName, type TopicPartition } from '../../../src/cluster/snapshot.js'
import { alarmedBrokers, anyStartHarms, forbidsStarts } from '../../../src/recovery/missing-brokers/alarm.js'
import { electionsBeforeStarts } from '../../../src/recovery/missing-brokers/seen-empty-advice.js'
import type { Situation } from '../../../src/recovery/missing-brokers/situation.js'
import { isPlanned, planPartition } from '../../../src/recovery/planning/plan-partition.js'
import { planningContext } from '../scenario-evidence.js'
import { isUseful } from './advice-of.js'
import type { PlayedNight } from './played-night.js'

/** Whether records are missing in the log of this partition's leader: the operator knows from those who need them. */
export type MissesRecords = (partition: TopicPartition) => boolean

/** More than any night needs: an operator who goes in circles is a fault of the advice. */
const MOST_STEPS = 60

/** Does what is printed, to the letter and one thing at a time, looking again after each, until nothing is left to do. */
export async function obey(night: PlayedNight, missesRecords: MissesRecords): Promise<void> {
  const noted = new Set<string>()
  for (let step = 0; step < MOST_STEPS; step += 1) {
    const snapshot = night.snapshot()
    const situation = await night.situation(snapshot)
    const done =
      obeySetting(night, situation) ||
      (await obeyAlarms(night, situation)) ||
      (await obeyLookFirst(night, situation)) ||
      (await obeyNote(night, situation, snapshot.partitions, missesRecords, noted)) ||
      (await obeyStarts(night, situation, snapshot.partitions))
    if (!done) return
  }
  throw new Error(`the advice goes in circles\n${night.story()}`)
}

/** "NOW switch it off for topic u", and "Switch it off before you start or stop any broker". Each of these @returns whether there was anything to do. */
function obeySetting(night: PlayedNight, { alarms, uncleanTopics }: Situation): boolean {
  const named = alarms.filter(({ code }) => code === 'uncleanElection').flatMap(({ partitions }) => partitions)
  const topics = new Set(anyStartHarms(alarms) ? named.map(({ topic }) => topic) : uncleanTopics)
  for (const topic of topics) night.configure(topic, 'unclean.leader.election.enable', 'false')
  return topics.size > 0
}

/** "NOW stop broker 1." */
async function obeyAlarms(night: PlayedNight, { alarms }: Situation): Promise<boolean> {
  const alarmed = [...alarmedBrokers(alarms)].filter((broker) => night.isUp(broker))
  if (alarmed.length > 0) night.done.push(...alarms.map(({ text }) => text))
  for (const broker of alarmed) await night.apply({ brokerDown: broker })
  if (alarmed.length === 0 && forbidsStarts(alarms)) {
    throw new Error(`nothing is to be started, and no broker to be stopped\n${night.story()}`)
  }
  return alarmed.length > 0
}

/** "First look at its disk: ... If not, stop broker 1, start broker 2, and look at status again before you start broker 1." */
async function obeyLookFirst(night: PlayedNight, { unsureLeaders }: Situation): Promise<boolean> {
  const found = unsureLeaders
    .filter(({ why }) => why === 'mayLead')
    .map(({ brokers, away, partitions }) => ({
      brokers,
      away,
      about: partitions.filter(({ topic, partition }) =>
        away.some((id) => (night.logs(topic, partition).get(id)?.sizeBytes ?? 0) > 0),
      ),
    }))
    .find(({ about }) => about.length > 0)
  if (found === undefined) return false
  night.done.push('looked at the disk')
  for (const broker of found.brokers) await night.apply({ brokerDown: broker })
  for (const broker of found.away) await night.apply({ brokerUp: broker })
  return true
}

/** "If records are missing there, ..." Once for each partition: what turned out is known then, whatever is still away. */
async function obeyNote(
  night: PlayedNight,
  { seenEmpty, unsureLeaders }: Situation,
  partitions: readonly PartitionState[],
  missesRecords: MissesRecords,
  noted: Set<string>,
): Promise<boolean> {
  const doubtful = unsureLeaders
    .filter(({ why }) => why === 'maybeEmptied')
    .map(({ away, partitions: about }) => ({
      away,
      about: about.filter((one) => missesRecords(one) && !noted.has(partitionName(one))),
    }))
    .find(({ about }) => about.length > 0)
  if (doubtful === undefined) return false
  night.done.push('obeys the note')
  const names = new Set(doubtful.about.map(partitionName))
  for (const name of names) noted.add(name)
  const stopped = new Set(partitions.flatMap((state) => (names.has(partitionName(state)) ? state.isr : [])))
  const forbidden = new Set(seenEmpty.map(({ broker }) => broker))
  const start = async (broker: number) => {
    if (!night.isUp(broker) && !forbidden.has(broker)) await night.apply({ brokerUp: broker })
  }
  for (const broker of stopped) if (night.isUp(broker)) await night.apply({ brokerDown: broker })
  for (const broker of doubtful.away) await start(broker)
  electAll(night, doubtful.about)
  electByHand(night, doubtful.about)
  for (const broker of stopped) await start(broker)
  return true
}

/** "Do NOT start broker 1. First start ..., then elect ...", and "Start first, in this order: ...". */
async function obeyStarts(
  night: PlayedNight,
  situation: Situation,
  partitions: readonly PartitionState[],
): Promise<boolean> {
  const { seenEmpty, starts } = situation
  const start = async (broker: number | undefined) => {
    if (broker !== undefined) await night.apply({ brokerUp: broker })
    return broker !== undefined
  }
  if (seenEmpty.length > 0) {
    const { start: first, electable, noSafeOrder } = electionsBeforeStarts(seenEmpty, situation)
    night.done.push(`seen empty: ${seenEmpty.map(({ broker }) => broker).join()}`)
    if (await start(first[0])) return true
    if (electAll(night, electable) > 0 || electByHand(night, electable) > 0) return true
    // It says so, and that the directories are to be copied first: nothing is lost before that is decided.
    return noSafeOrder.length > 0 ? false : start(night.down()[0])
  }
  const useful = starts.find((advice) => isUseful(advice, situation))
  if (await start(useful?.broker)) return true
  const leaderless = partitions.filter(({ leader }) => leader === null)
  const isBetterMissing = (state: PartitionState) =>
    planOf(night, state)?.warnings.some(({ code }) => code === 'betterMissing') === true
  if (
    electAll(
      night,
      leaderless.filter((state) => !isBetterMissing(state)),
    ) > 0
  )
    return true
  return (await start(night.down()[0])) || electAll(night, leaderless) > 0
}

function planOf(night: PlayedNight, state: PartitionState) {
  const brokers = new Map(night.snapshot().brokers.map(({ id, state: of }) => [id, of]))
  const planned = planPartition(night.evidenceOf(state), planningContext(brokers, { elections: 'designated' }))
  return isPlanned(planned) ? planned : null
}

/** What is chosen automatically. @returns how many were elected */
function electAll(night: PlayedNight, partitions: readonly TopicPartition[]): number {
  return elect(night, partitions, (state) => planOf(night, state)?.designatedLeader)
}

/** Where the logs diverge the program leaves the choice: the operator takes the one with the oldest records, and the most of those. */
function electByHand(night: PlayedNight, partitions: readonly TopicPartition[]): number {
  return elect(night, partitions, (state) => {
    const { replicas } = night.evidenceOf(state)
    const logs = replicas.flatMap((log) => (log.kind === 'read' && log.epochs.length > 0 ? [log] : []))
    return logs.sort((a, b) => a.epochs[0]!.epoch - b.epochs[0]!.epoch || b.logEndOffset - a.logEndOffset)[0]?.broker
  })
}

function elect(
  night: PlayedNight,
  partitions: readonly TopicPartition[],
  leaderOf: (state: PartitionState) => number | undefined,
): number {
  const wanted = new Set(partitions.map(partitionName))
  let elected = 0
  for (const state of night.snapshot().partitions) {
    const leader = state.leader === null && wanted.has(partitionName(state)) ? leaderOf(state) : undefined
    if (leader === undefined) continue
    night.elect(state.topic, state.partition, leader)
    elected += 1
  }
  return elected
}
