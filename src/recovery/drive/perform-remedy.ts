import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { isRemediable } from '../../incident/start-faults.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { counted } from '../../lib/text/wording.js'
import { releaseHold, throughHold, withHold } from '../../salvage/copy/held-dirs.js'
import { changesOf, faultOf } from '../../salvage/inspection/diagnose.js'
import { applyRemedy, asideOf } from '../../salvage/remedy/remedy.js'
import { type BrokerPlace, type Examined, type ExaminePorts, examine, placeOnHost } from './examine.js'
import { look } from './look.js'
import type { RemedyPlan, StepOutcome } from './operator.js'
import { newFolder } from './perform-save.js'
import { commandFor, disksOf, type Job, type LocalPerformer } from './performing.js'

/** It only reads. Undefined: the step is no remedy. */
export async function planRemedy(
  assessment: Assessment,
  { action }: Step,
  ports: ExaminePorts & Pick<LocalPerformer, 'hosts'>,
): Promise<RemedyPlan | undefined> {
  if (action.kind !== 'remedy') return undefined
  const place = await placeOnHost(assessment, action.broker, disksOf(ports.hosts, assessment))
  return remedyPlanOf(await examine(assessment, place, ports), action)
}

/** A step has either all automatic remedies, or one that is offered. */
function remedyPlanOf({ findings: all, writable }: Examined, { faults: [first] }: Job<'remedy'>['action']): RemedyPlan {
  const findings = all.filter(({ isAutomatic, accept, code }) =>
    first?.accept === undefined ? isAutomatic : accept === first.accept && code === first.code,
  )
  const moving = findings.filter(({ changes }) => changes.some(({ kind }) => kind === 'aside'))
  return {
    dirs: writable,
    findings,
    changes: changesOf(findings),
    asides: [...new Set(moving.map(({ directory }) => asideOf(pathOnHost(writable.get(directory) ?? directory))))],
  }
}

/** Holds the broker down, makes the previewed changes if the disks still call for exactly these, and looks again. */
export async function remedy({ assessment, action }: Job<'remedy'>, performer: LocalPerformer): Promise<StepOutcome> {
  const { broker } = action
  if (!performer.remedy?.changes.length) return look(assessment, broker, null, performer)
  const { dirs, changes } = performer.remedy
  const disks = disksOf(performer.hosts, assessment)
  const target = { broker, dirs: [...dirs.keys()] }
  if (changes.every(({ kind }) => kind === 'release')) {
    await releaseHold(disks, target)
    const after = await look(assessment, broker, null, performer)
    return { ...after, text: `Released broker ${broker}. ${after.text}` }
  }
  return withHold(disks, target, async (held) => {
    const place = await placeOnHost(assessment, broker, throughHold(disks))
    const examined = await examine(assessment, place, performer)
    const { findings, ...now } = remedyPlanOf(examined, action)
    if (!isDeepStrictEqual([now.dirs, now.changes], [dirs, changes])) {
      return { isDone: false, text: 'The disks have changed since the preview, and nothing was changed.', notes: [] }
    }
    const folder = newFolder(performer.folders.salvages, 'remedy', performer.clock.now())
    const { clusterId } = assessment.reading.snapshot
    const onProgress = (done: number): void =>
      performer.onEvent({ type: 'count', done, total: changes.length, unit: 'file' })
    const plan = { clusterId, broker, name: basename(folder), dirs, changes, faults: findings.map(faultOf) }
    const problem = await applyRemedy(held, plan, folder, onProgress)
    const unchanged = problem === null ? unchangedBy(changes, examined) : undefined
    const after = await look(assessment, broker, null, performer, { ...place, unchanged })
    const isLeft = after.faults.some((left) => findings.some(({ cause }) => cause === left.cause))
    const made = problem ?? `Made ${counted(changes.length, 'change')} on broker ${broker}`
    return {
      ...after,
      isDone: problem === null && after.isDone && !isLeft,
      text: `${made}. Until the broker starts, undo-remedy can reverse the remedy with the journal in ${folder}. ${after.text}`,
      undo: commandFor(performer, 'undo-remedy', folder),
    }
  })
}

/** A damaged checkpoint counts for as little as a missing one, but a chown can make one readable, which affects every log. */
function unchangedBy(changes: RemedyPlan['changes'], { inspection }: Examined): BrokerPlace['unchanged'] {
  if (changes.some(({ kind }) => kind === 'own')) return undefined
  const changed = new Set(changes.flatMap(({ path }) => [path, dirname(path)]))
  const all = inspection.directories.flatMap(({ path, logs }) =>
    logs.map((log) => [join(path, log.folder), log] as const),
  )
  return new Map(all.filter(([path]) => !changed.has(path)))
}

/** Looks whether the operator has remedied what only a person can. */
export async function checkFix({ assessment, action }: Job<'fix'>, performer: LocalPerformer): Promise<StepOutcome> {
  const looked = await look(assessment, action.broker, null, performer)
  const isLeft = looked.faults.some(
    (left) => !isRemediable(left) || action.faults.some(({ cause }) => cause === left.cause),
  )
  return { ...looked, isDone: looked.isDone && !isLeft }
}
