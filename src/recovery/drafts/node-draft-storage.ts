import { randomBytes } from 'node:crypto'
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { DraftStorage, LoadedDraft } from '../../assessment/drafts/draft.js'
import { type Choices, NO_CHOICES } from '../../assessment/steps/choices.js'
import { clusterFileName, readIfThere, replaceFile } from '../../lib/files/cluster-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { errorText } from '../../lib/text/error-text.js'
import { draftFileText, draftOf } from './draft-file.js'

/** Drafts in a folder of this machine, one file for each cluster, for their owner alone (folder 0700, file 0600). */
export function nodeDraftStorage(folder: string): DraftStorage {
  return {
    async load(clusterId) {
      const path = pathOf(folder, clusterId)
      const bytes = await readIfThere(path)
      if (bytes === null) return { kind: 'none' }
      const loaded = parsed(bytes, path, clusterId)
      if (loaded.kind !== 'damaged') return loaded
      // Out of the way of the next save, which would replace it.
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
      makeFolder(folder)
      await replaceFile(path, draftFileText(draft, now))
    },
  }
}

/** The saved draft, for the steps. A damaged file stays where it is, so that the console still reports it. */
export async function savedChoices(folder: string, clusterId: string): Promise<Choices> {
  const path = pathOf(folder, clusterId)
  try {
    const bytes = await readIfThere(path)
    const loaded = bytes === null ? null : parsed(bytes, path, clusterId)
    if (loaded?.kind === 'damaged') return { ...NO_CHOICES, problem: loaded.problem }
    return loaded?.kind === 'draft' ? loaded.draft : NO_CHOICES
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
