import { type Alarm, anyStartHarms, forbidsStarts } from '../../recovery/missing-brokers/alarm.js'
import { unsureLeadersLine } from '../../recovery/missing-brokers/alarm-lines.js'
import { alarmParts } from '../../recovery/missing-brokers/broker-alarms.js'
import {
  electFirst,
  emptiedToo,
  noSafeOrderText,
  refillsText,
  seenEmptyText,
} from '../../recovery/missing-brokers/seen-empty-advice.js'
import type { Situation } from '../../recovery/missing-brokers/situation.js'
import type { StartAdvice } from '../../recovery/missing-brokers/start-advice.js'
import {
  uncleanByControllerLines,
  uncleanTopicsLines,
  uncleanUnknownLines,
} from '../../recovery/missing-brokers/unclean-elections.js'
import { saveDisksSteps } from '../../recovery/missing-brokers/unread-disks-advice.js'
import { commandText } from '../../text/command-text.js'
import type { TextLine } from '../process/lines.js'
import { startedAs } from './command-line.js'
import { counted, numberText } from './words.js'

/**
 * What to tell before any election: which brokers may bring partitions back by themselves, in the order in which to start them.
 * While an alarm is active, that instead. Over the whole cluster, whatever was chosen.
 */
export function adviceText(situation: Situation): TextLine[] {
  return [...alarmText(situation.alarms), ...startText(situation)]
}

/** What may happen, what to do now and what that costs: one below the other, never cut. */
export function alarmText(alarms: readonly Alarm[]): TextLine[] {
  return alarms.flatMap(({ text, commands = [] }) => {
    const [what = '', ...steps] = alarmParts(text)
    return [
      { text: `ALARM: ${what}`, look: 'alarm' },
      ...steps.map((step) => `  ${step}`),
      ...commands.map((command): TextLine => ({ text: `    ${command}`, look: 'command' })),
    ]
  })
}

/** A sentence, and below it the commands that it speaks of. */
function withCommands([sentence, ...commands]: readonly string[]): TextLine[] {
  return sentence === undefined ? [] : [sentence, ...commands.map((text): TextLine => ({ text, look: 'command' }))]
}

/** Which disks to save before their brokers start, each with the command that does it. */
export function unreadDisksText(disks: Situation['unreadDisks']): TextLine[] {
  return saveDisksSteps(disks).flatMap(({ text, words }) => [
    text,
    ...(words.length === 0
      ? []
      : [{ text: `  ${commandText([...startedAs('kafka-recovery'), ...words])}`, look: 'command' } as const]),
  ])
}

/** No start is advised while an alarm forbids it. */
export function startText(situation: Situation): TextLine[] {
  const { alarms, seenEmpty, starts, refills, unsureLeaders, unreadDisks } = situation
  const unsure = unsureLeaders.map((one) =>
    unsureLeadersLine(
      one,
      seenEmpty.map(({ broker }) => broker),
    ),
  )
  // The alarm itself may say to start their brokers next.
  const unread = unreadDisksText(unreadDisks)
  if (anyStartHarms(alarms)) return [...unsure, ...unread]
  if (forbidsStarts(alarms)) return [...unsure, ...seenEmpty.map((one) => seenEmptyText(one, null)), ...unread]
  const noSafeOrder = noSafeOrderText(seenEmpty, situation)
  const noneMissing = starts.length + seenEmpty.length === 0
  const useful = starts.filter((advice) => isUseful(advice, situation))
  const useless = starts.filter((advice) => !isUseful(advice, situation))
  return [
    ...withCommands(uncleanTopicsLines(situation.uncleanTopics, situation.brokers)),
    ...(noneMissing ? [] : withCommands(uncleanUnknownLines(situation.uncleanUnknown, situation.brokers))),
    ...(noneMissing ? [] : withCommands(uncleanByControllerLines(situation.uncleanByController, situation.brokers))),
    ...unsure,
    ...seenEmpty.map((one) => seenEmptyText(one, situation)),
    ...(noSafeOrder === null ? [] : [noSafeOrder]),
    ...refills.map(refillsText),
    ...unread,
    ...(useful.length === 0 ? [] : ['Start first, only with their OLD disks, in this order:']),
    ...useful.flatMap((advice) => usefulLines(advice, situation)),
    ...useless.flatMap((advice) => uselessLine(advice, situation)),
  ]
}

export function isUseful({ broker, bringsBack, once }: StartAdvice, { wouldBeCandidateOf }: Situation): boolean {
  return bringsBack.length + once.length + (wouldBeCandidateOf.get(broker)?.length ?? 0) > 0
}

function usefulLines(advice: StartAdvice, situation: Situation): string[] {
  const { broker, state, bringsBack, once, before, cuts, harms } = advice
  const unread = isUnread(broker, situation) ? ['    save its disk first, as said above'] : []
  const emptied = emptiedToo(broker, advice.emptiedWipes, situation)
  const candidate = situation.wouldBeCandidateOf.get(broker) ?? []
  const may = [
    ...(bringsBack.length > 0 ? [`may bring back ${counted(bringsBack.length, 'partition')} by itself`] : []),
    ...once.map(({ broker: other, partitions }) => `${counted(partitions, 'partition')} once broker ${other} is up`),
    ...(candidate.length > 0
      ? [
          `${bringsBack.length + once.length > 0 ? `${numberText(candidate.length)} more` : counted(candidate.length, 'partition')}, of which no replica is alive, can be elected once it is up`,
        ]
      : []),
  ]
  return [
    `  broker ${broker} (${stateText(state)}): ${may.join('; ')}`,
    ...unread,
    ...before.map(
      (other) =>
        `    before broker ${other.broker} is up it may lead ${counted(other.partitions, 'partition')} with less than that one holds: start ${other.broker} before it`,
    ),
    ...cuts.map(
      ({ broker: last, partitions }) =>
        `    it may cut the log of broker ${last}, which led last and is up, in ${counted(partitions, 'partition')}: to keep what only broker ${last} has, elect ${partitions === 1 ? 'that one' : 'those'} first`,
    ),
    ...(harms.length > 0
      ? [
          `    its start may wipe others of ${counted(harms.length, 'partition')}: ${electFirst(harms, situation).toLowerCase()}`,
        ]
      : []),
    ...(emptied === null ? [] : [`    ${emptied}`]),
  ]
}

function uselessLine({ broker, state, harms, emptiedWipes }: StartAdvice, situation: Situation): string[] {
  const unread = isUnread(broker, situation) ? ' Save its disk before it starts.' : ''
  const dangers = [...harms, ...emptiedWipes]
  const name = `Broker ${broker} (${stateText(state)})`
  if (dangers.length === 0) return [`${name} recovers no partition without an election.${unread}`]
  return [
    `${name} recovers no partition without an election, and may wipe others of ${counted(dangers.length, 'partition')}: do not start it yet. ${electFirst(dangers, situation)}.${unread}`,
  ]
}

function isUnread(broker: number, { unreadDisks }: Situation): boolean {
  return unreadDisks.some((disk) => disk.broker === broker)
}

function stateText(state: StartAdvice['state']): string {
  return state === 'fenced' ? 'fenced: no heartbeat reaches the controller; unfence it' : state
}
