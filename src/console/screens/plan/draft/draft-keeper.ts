import type { Draft, DraftStorage } from '../../../../assessment/plan/draft.js'
import { areChoicesFromEarlierIncident } from '../../../../assessment/steps/choices.js'
import { findPartition } from '../../../../kafka/cluster/partition-map.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { counted } from '../../../../lib/text/wording.js'
import { checkDraft } from '../../../../recovery/watch/selection-plan.js'
import { clockText } from '../../../../views/layout/amounts.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { changeDraft } from './change-draft.js'

type Control = ConsoleControl<ConsoleData>

interface EarlierDraft {
  readonly draft: Draft
  readonly savedAt: Date
}

/** Keeps the choices made by hand between consoles. */
export interface DraftKeeper {
  /** After any change of the data: takes up what an earlier console left, once, and saves what was chosen since. */
  tick(control: Control): void
  /** Everything that was chosen is on the disk, or the operator was reported. */
  settled(): Promise<void>
}

export function createDraftKeeper(storage: DraftStorage): DraftKeeper {
  let saved: Draft | null = null
  let loading = false
  /** Loaded, and waiting for the logs that it is checked against. */
  let earlier: EarlierDraft | null = null
  let work: Promise<void> = Promise.resolve()

  async function load(control: Control, clusterId: string): Promise<void> {
    try {
      const found = await storage.load(clusterId)
      if (found.kind === 'damaged') {
        control.notice(`${found.problem}; what was there is kept at ${found.path}`, 'warning')
      } else if (found.kind === 'draft') {
        earlier = found
      }
    } catch (error) {
      control.notice(`Choices of earlier consoles cannot be read: ${errorText(error)}`, 'warning')
    }
  }

  async function save(control: Control, draft: Draft): Promise<void> {
    // Overtaken by a later choice.
    if (control.data.draft !== draft) return
    const whole =
      earlier === null ? draft : { ...draft, entries: new Map([...earlier.draft.entries, ...draft.entries]) }
    try {
      await storage.save(whole, new Date())
    } catch (error) {
      control.notice(`Your choices are not saved: ${errorText(error)}`, 'danger')
    }
  }

  return {
    tick(control) {
      if (earlier !== null && takeUp(control, earlier)) earlier = null
      const { draft } = control.data
      if (draft === null) return
      if (!loading) {
        loading = true
        saved = draft
        work = work.then(() => load(control, draft.clusterId))
      }
      if (draft === saved) return
      saved = draft
      work = work.then(() => save(control, draft))
    },
    settled: () => work,
  }
}

/**
 * Takes up the choices of an earlier console that still hold, as the commands do, and reports the others.
 * @returns false: the logs are still being read
 */
function takeUp(control: Control, earlier: EarlierDraft): boolean {
  const { outage, watched } = control.data
  if (outage?.assessment == null) return false
  if (areChoicesFromEarlierIncident(earlier, outage.assessment.incident.progress)) return true
  const checked = checkDraft(
    earlier.draft,
    outage,
    (partition) => findPartition(watched.snapshot?.partitions ?? [], partition)?.leader ?? null,
  )
  if (checked.some(({ status }) => status.kind === 'unread')) return false
  const good = checked.filter(({ status }) => status.kind === 'asPlanned')
  changeDraft(control, (draft) => ({
    ...draft,
    // A choice made since stands above an earlier one.
    entries: new Map([
      ...good.map(
        ({ topic, partition, choice }) => [partitionName({ topic, partition }), { topic, partition, choice }] as const,
      ),
      ...draft.entries,
    ]),
  }))
  const changed = checked.flatMap(({ status, ...one }) =>
    status.kind === 'changed' ? `${partitionName(one)}: ${status.what}` : [],
  )
  if (good.length + changed.length === 0) return true
  const dropped =
    changed.length === 0 ? '' : ` Dropped, because they no longer apply: ${changed.length} (${changed[0]})`
  const kept = `Your choices of ${clockText(earlier.savedAt)} still hold for ${counted(good.length, 'partition')}.`
  control.notice(kept + dropped, changed.length === 0 ? 'ok' : 'warning')
  return true
}
