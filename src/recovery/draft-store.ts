import { randomBytes } from 'node:crypto'
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import type { Draft, DraftEntry, DraftStorage, LoadedDraft } from '../assessment/plan/draft.js'
import type { Plan, PlannedPartition } from '../assessment/plan/plan.js'
import { NO_CHOICES, type OperatorChoices } from '../assessment/steps/choices.js'
import { planFromDocument } from '../election/files/plan-file.js'
import { planToJson } from '../election/files/plan-json.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../kafka/replication/planning-context.js'
import { clusterFileName, readIfThere, replaceFile } from '../lib/files/cluster-file.js'
import { writingState } from '../lib/files/folder-fault.js'
import { makeFolder } from '../lib/files/make-folder.js'
import { InputFileError } from '../lib/input-file-error.js'
import { isoTime } from '../lib/iso-time.js'
import { firstIssue } from '../lib/schema-issue.js'
import { type JsonDocument, readStrictJson } from '../lib/strict-json.js'
import { errorText } from '../lib/text/error-text.js'

/**
 * Stores the draft of an election: the leaders that the operator has chosen, the risks that they have accepted, and the
 * partitions that they have taken out. The folder has one file for each cluster, which only this user can read.
 */
export function nodeDraftStorage(folder: string): DraftStorage {
  return {
    async load(clusterId) {
      const path = pathOf(folder, clusterId)
      const bytes = await readIfThere(path)
      if (bytes === null) return { kind: 'none' }
      const loaded = parsed(bytes, path, clusterId)
      if (loaded.kind !== 'damaged') return loaded
      // Move the damaged file away, because the next save would overwrite it.
      const kept = `${path}.damaged-${randomBytes(4).toString('hex')}`
      const moved = await rename(path, kept).then(
        () => true,
        () => false,
      )
      return moved ? { ...loaded, path: kept } : loaded
    },
    async save(draft, now) {
      const path = pathOf(folder, draft.clusterId)
      if (draft.entries.size === 0) {
        await rm(path, { force: true })
        return
      }
      await writingState(folder, async () => {
        makeFolder(folder)
        await replaceFile(path, draftFileText(draft, now))
      })
    },
  }
}

/** Reads the saved draft for an assessment. A damaged file stays in place, so that the console still reports it. */
export async function savedChoices(folder: string, clusterId: string): Promise<OperatorChoices> {
  const path = pathOf(folder, clusterId)
  try {
    const bytes = await readIfThere(path)
    const loaded = bytes === null ? null : parsed(bytes, path, clusterId)
    if (loaded?.kind === 'damaged') return { ...NO_CHOICES, problem: loaded.problem }
    return loaded?.kind === 'draft' ? { ...loaded.draft, savedAt: loaded.savedAt } : NO_CHOICES
  } catch (error) {
    return { ...NO_CHOICES, problem: errorText(error) }
  }
}

function pathOf(folder: string, clusterId: string): string {
  return join(folder, `draft-${clusterFileName(clusterId)}.json`)
}

function parsed(bytes: Uint8Array, path: string, clusterId: string): LoadedDraft {
  try {
    const { draft, savedAt } = draftOf(bytes, path)
    if (draft.clusterId === clusterId) return { kind: 'draft', draft, savedAt }
    return {
      kind: 'damaged',
      path,
      problem: `${path}: is the draft of cluster ${draft.clusterId}, not of ${clusterId}`,
    }
  } catch (error) {
    if (!(error instanceof InputFileError)) throw error
    return { kind: 'damaged', path, problem: error.message }
  }
}

const place = { topic: z.string(), partition: z.int().min(0).max(2_147_483_647) }
const contents = z.object({
  draftVersion: z.literal(1),
  clusterId: z.string().min(1),
  savedAt: isoTime,
  takenOut: z.array(z.object(place)),
  accepted: z.array(z.object({ ...place, codes: z.array(z.enum(ACCEPTABLE_CODES)).min(1) })),
  plan: z.unknown(),
})

/** Serializes a draft. The choices and the evidence behind them are stored under `plan`, in the plan file format. */
function draftFileText({ clusterId, entries }: Draft, savedAt: Date): string {
  const all = [...entries.values()]
  const plan: Plan = {
    planId: 'draft',
    clusterId,
    createdAt: savedAt,
    // The format requires these two keys. They are placeholders, since each partition has its own choice.
    method: 'reorder',
    strategy: 'rank',
    partitions: all.flatMap(({ choice }) => (choice.kind === 'takenOut' ? [] : [choice.planned])),
    skipped: [],
  }
  return `${JSON.stringify({
    draftVersion: 1,
    clusterId,
    savedAt: savedAt.toISOString(),
    takenOut: all.flatMap(({ topic, partition, choice }) => (choice.kind === 'takenOut' ? [{ topic, partition }] : [])),
    accepted: all.flatMap(({ topic, partition, choice }) =>
      choice.kind === 'accepted' ? [{ topic, partition, codes: choice.codes }] : [],
    ),
    plan: planToJson(plan),
  })}\n`
}

/** Parses a draft file. @throws InputFileError at the first invalid value */
export function draftOf(bytes: Uint8Array, file: string): { readonly draft: Draft; readonly savedAt: Date } {
  const document = readStrictJson(bytes, file)
  const parsed = contents.safeParse(document.value)
  if (!parsed.success) {
    const { path, message } = firstIssue(parsed.error)
    throw document.errorAt(path, message ?? 'does not fit')
  }
  const { clusterId, savedAt, takenOut, accepted, plan } = parsed.data
  const codes = new Map(accepted.map((entry) => [partitionName(entry), entry.codes]))
  const entries: DraftEntry[] = [
    ...takenOut.map(({ topic, partition }): DraftEntry => ({ topic, partition, choice: { kind: 'takenOut' } })),
    ...planFromDocument(planDocumentOf(document, plan)).partitions.map((planned) =>
      entryOf(planned, codes.get(partitionName(planned))),
    ),
  ]
  const draft = { clusterId, entries: new Map(entries.map((entry) => [partitionName(entry), entry])) }
  return { draft, savedAt: new Date(savedAt) }
}

function entryOf(
  planned: PlannedPartition,
  codes: readonly (typeof ACCEPTABLE_CODES)[number][] | undefined,
): DraftEntry {
  const { topic, partition } = planned
  const choice =
    codes === undefined ? { kind: 'leader' as const, planned } : { kind: 'accepted' as const, codes, planned }
  return { topic, partition, choice }
}

/** Wraps the value of the key `plan` as a document whose errors name their place in the whole file. */
function planDocumentOf(document: JsonDocument, value: unknown): JsonDocument {
  return {
    file: document.file,
    value,
    errorAt: (path, what) => document.errorAt(['plan', ...path], what),
    place: (path) => document.place(['plan', ...path]),
  }
}
