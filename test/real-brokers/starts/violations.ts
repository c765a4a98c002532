import { basename } from 'node:path'
import { namesIn } from './batches.js'
import { copiesIn, isAside } from './copies.js'
import { childrenOf, filtered, type Image } from './image.js'
import type { Recovery } from './program.js'
import { consumedIn, type Reaction } from './reaction.js'
import type { Verdict } from './verdict.js'
import type { Written } from './written.js'

/**
 * V1: a definite verdict was false. V2: the remedies did harm. V3: a start that was not held destroyed records.
 * V4: an undo or a rerun failed. V5: a false alarm. crash: an internal error. harness: the case could not be judged.
 */
export interface Violation {
  readonly code: 'V1' | 'V2' | 'V3' | 'V4' | 'V5' | 'crash' | 'harness'
  readonly text: string
}

type Ledger = Written['ledger']

export function some(items: readonly string[]): string {
  return `${items.slice(0, 3).join(', ')}${items.length > 3 ? ` and ${items.length - 3} more` : ''}`
}

function recordsViolation(code: Violation['code'], what: string, names: readonly string[]): Violation[] {
  return names.length === 0 ? [] : [{ code, text: `${what}: ${some(names)}` }]
}

function keptNames(ledger: Ledger): string[] {
  return [...ledger].filter(([, { isDeleted }]) => !isDeleted).map(([name]) => name)
}

/** Null: what it says of this log is true. */
function falseOfLog(log: Verdict['logs'][number], disk: Image, reaction: Reaction, ledger: Ledger): string | null {
  const { path, served, damage, logStart } = log
  const partition = reaction.partitions[basename(path).replace(/\.[0-9a-f]{32}-\w+$/, '')]
  const isLoaded = reaction.loadedFolders.includes(path) && partition !== undefined
  if (served === false) {
    const held = childrenOf(disk, path).flatMap((file) => namesIn(disk.get(file)!.bytes))
    const isInternal = basename(path).startsWith('__')
    const isRead = isLoaded && (isInternal ? partition.count > 0 : partition.names.some((name) => held.includes(name)))
    return isRead ? `${path} is served, and was said not to be` : null
  }
  if (served === null) return null
  if (!isLoaded) return `${path} is not served (${partition?.problem ?? 'not from that folder'})`
  if (damage.length > 0) return null
  const missing = childrenOf(disk, path)
    .filter((file) => /^\d{20}\.log$/.test(basename(file)))
    .flatMap((file) => namesIn(disk.get(file)!.bytes))
    .filter((name) => (ledger.get(name)?.offset ?? -1) >= logStart && !partition.names.includes(name))
  return missing.length === 0
    ? null
    : `${path} is served without ${some(missing)} (${partition.problem ?? 'read to its end'})`
}

/** A broker that hangs has not started, so "exits" is right about it. */
export function falseVerdicts(
  which: string,
  verdict: Verdict,
  disk: Image,
  reaction: Reaction,
  ledger: Ledger,
): Violation[] {
  const violation = (text: string): Violation => ({ code: 'V1', text: `${which} verdict: ${text}` })
  const hasStarted = reaction.start === 'starts'
  if (verdict.start !== 'unknown' && (verdict.start === 'starts') !== hasStarted) {
    return [violation(`"${verdict.start}", but Kafka ${reaction.start}`)]
  }
  const dirs = verdict.dirs
    .filter(({ path, online }) => online === !(hasStarted && !reaction.offlineDirs.includes(path)))
    .map(({ path, online }) => `${path} is ${online ? 'not online' : 'online'}`)
  const logs = verdict.logs.flatMap((log) => falseOfLog(log, disk, reaction, ledger) ?? [])
  return [dirs, logs].filter((texts) => texts.length > 0).map((texts) => violation(some(texts)))
}

export function harmOfRemedies(
  without: Reaction,
  remedied: Reaction,
  isRiskAccepted: boolean,
  ledger: Ledger,
): Violation[] {
  const [before, after] = [consumedIn(without), consumedIn(remedied)]
  const lost = keptNames(ledger).filter((name) => before.has(name) && !after.has(name))
  const risen = [...after].filter((name) => ledger.get(name)?.isDeleted && !before.has(name))
  return [
    ...recordsViolation('V2', 'served only without the remedies', lost),
    ...recordsViolation('V2', 'deleted, and served only with the remedies', isRiskAccepted ? [] : risen),
  ]
}

/** A record is lost if the start leaves no copy, or only a hidden one where there was a plain one. */
export function unsavedLosses(
  damaged: Image,
  remedied: Image,
  saved: ReadonlySet<string>,
  reaction: Reaction,
  ledger: Ledger,
): Violation[] {
  const [before, aside, consumed] = [copiesIn(damaged), copiesIn(filtered(remedied, isAside)), consumedIn(reaction)]
  const atStake = keptNames(ledger).filter(
    (name) => name in before && !(name in aside || saved.has(name) || consumed.has(name)),
  )
  const destroyed = atStake.filter((name) => !(name in reaction.copies))
  const hidden = atStake.filter((name) => before[name] === 'plain' && reaction.copies[name] === 'hidden')
  return [
    ...recordsViolation('V3', 'the start destroyed', destroyed),
    ...recordsViolation('V3', 'the start hid', hidden),
  ]
}

/** After a kill, a warning may say what Kafka will repair. */
export function falseAlarms(verdict: Verdict, recovery: Recovery, isClean: boolean): Violation[] {
  const alarms = [
    ...(verdict.start === 'starts' ? [] : [`the verdict is "${verdict.start}" ${verdict.refusal ?? ''}`]),
    ...verdict.faults.map(({ cause }) => cause),
    ...verdict.logs.flatMap(({ path, served, damage }) =>
      served === true ? damage : `${path} is not said to be served`,
    ),
    ...(isClean ? verdict.warnings : []),
    ...(recovery.wasAsked ? ['it asks about the disks'] : []),
    ...(recovery.isHeld ? [`it holds the start: ${recovery.steps.at(-1)}`] : []),
  ]
  return alarms.length === 0 ? [] : [{ code: 'V5', text: some(alarms) }]
}

/** Unless healthy disks give exactly the ledger, no other case of the setup proves anything. */
export function wrongControl(reaction: Reaction, ledger: Ledger): Violation[] {
  const consumed = consumedIn(reaction)
  const wrong = [...ledger].filter(([name, { isDeleted }]) => isDeleted === consumed.has(name)).map(([name]) => name)
  return recordsViolation('harness', `Kafka ${reaction.start} on healthy disks, and differs from the ledger in`, wrong)
}
