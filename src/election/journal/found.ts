import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { HolderState, ProcessTable } from '../../lib/files/process-table.js'
import { errorText } from '../../lib/text/error-text.js'
import { type JournalContents, readContents } from './contents.js'
import type { JournalStorage } from './storage.js'

/** The suffix of an open journal. A closed one is renamed, so that the program need not read it at every start. */
export const OPEN_SUFFIX = '.journal.jsonl'
export const CLOSED_SUFFIX = '.closed.jsonl'
/**
 * The suffix of a finished journal in which some orders were reported as not restored. `restore` still reads it, but it
 * blocks no election.
 */
export const LEFT_SUFFIX = '.left.jsonl'

/** A journal that no one has closed. */
export interface FoundJournal {
  readonly name: string
  readonly path: string
  /** Null if the file could not be read at all. `problem` then says why. */
  readonly contents: JournalContents | null
  readonly problem: string | null
  /**
   * The state of the process that wrote the journal. It is also `gone` if that process has suspended the journal, and
   * `unknown` if no readable line names the process.
   */
  readonly holder: HolderState | 'unknown'
}

/** Every journal in the folder that is not closed, oldest first. Rejects only if the folder cannot be listed. */
export async function openJournals(
  storage: JournalStorage,
  processes: ProcessTable,
  suffixes: readonly string[] = [OPEN_SUFFIX],
): Promise<FoundJournal[]> {
  const names = (await storage.list()).filter((name) => suffixes.some((suffix) => name.endsWith(suffix))).sort()
  const found = await Promise.all(names.map((name) => readJournal(storage, processes, name)))
  return found.filter((journal) => journal !== null)
}

async function readJournal(
  storage: JournalStorage,
  processes: ProcessTable,
  name: string,
): Promise<FoundJournal | null> {
  const path = storage.pathOf(name)
  try {
    const contents = await readContents(storage.read(name))
    if (contents.state === 'closed') return null
    const holder =
      contents.state === 'suspended' ? 'gone' : contents.owner === null ? 'unknown' : processes.stateOf(contents.owner)
    return { name, path, contents, problem: null, holder }
  } catch (error) {
    // Its owner has closed, and so renamed, the journal since the folder was listed.
    if (!(await storage.list()).includes(name)) return null
    const problem = errorText(error)
    return { name, path, contents: null, problem, holder: 'unknown' }
  }
}

/**
 * Whether an interrupted run may have left assignments for `restore` to check. That is not so while the journal's
 * process is running, or if it has no unsettled reordering. A journal from another host always counts as unfinished,
 * because its writer may still be running.
 */
export function isUnfinished({ contents, holder }: FoundJournal): boolean {
  if (holder === 'running') return false
  if (holder === 'elsewhere') return true
  if (contents === null || contents.damaged || contents.newer) return true
  return contents.left.some(({ reported }) => reported === null)
}

/** Finds the journals of interrupted runs, for all clusters. */
export async function findUnfinished(storage: JournalStorage, processes: ProcessTable): Promise<FoundJournal[]> {
  return (await openJournals(storage, processes)).filter(isUnfinished)
}

/**
 * Finds the journals that `restore` must check: unfinished ones, and those whose orders were reported as not restored
 * and may still be in place. Rejects only if the folder cannot be listed.
 */
export async function findRestorable(storage: JournalStorage, processes: ProcessTable): Promise<FoundJournal[]> {
  const found = await openJournals(storage, processes, [OPEN_SUFFIX, LEFT_SUFFIX])
  return found.filter((one) => isUnfinished(one) || (one.holder !== 'running' && (one.contents?.left.length ?? 0) > 0))
}

/** Keeps the journals of this cluster, and those whose cluster id cannot be read. */
export function unfinishedOn(found: readonly FoundJournal[], clusterId: string): readonly FoundJournal[] {
  return found.filter(({ contents }) => (contents?.clusterId ?? clusterId) === clusterId)
}

/**
 * Describes a journal and what to do about it, in one line for stderr at every start. Paths and ids are not escaped.
 */
export function describeUnfinished(journal: FoundJournal): string {
  const { path, contents, problem, holder } = journal
  if (contents !== null && !isUnfinished(journal)) return describeReported(path, contents)
  const where = `unfinished journal ${path}`
  if (contents === null) {
    return `${where} cannot be read: ${problem ?? 'unknown reason'}; make it readable for: kafka-recovery restore, or move it once no assignment is left reordered`
  }
  const of = contents.clusterId === null ? 'an unknown cluster' : `cluster ${contents.clusterId}`
  const left = contents.left.length
  const what = left === 1 ? '1 assignment may be re-ordered' : `${left} assignments may be re-ordered`
  const host =
    holder === 'elsewhere'
      ? `, written on host ${contents.owner?.host ?? 'unknown'}: make sure that run has stopped`
      : ''
  const notes = contents.notes.length > 0 ? ` (${contents.notes.join('; ')})` : ''
  const advice = contents.newer
    ? 'restore it with the newer version of this program that wrote it'
    : 'restore them with: kafka-recovery restore'
  return `${where}: of ${of}, ${what}${host}${notes}; ${advice}${savedText(contents)}`
}

/** Names the salvage folder, because an interrupted run has written no report that does. */
function savedText({ salvage }: Pick<JournalContents, 'salvage'>): string {
  return salvage === null ? '' : `; the records that it truncated were saved in ${salvage}`
}

function describeReported(path: string, { clusterId, left }: JournalContents): string {
  const [first] = left
  const what = left.length === 1 ? '1 assignment stands' : `${left.length} assignments stand`
  const why = first?.reported == null ? '' : ` (${partitionName(first)}: ${first.reported})`
  return `journal ${path}: of cluster ${clusterId ?? 'unknown'}, ${what} re-ordered by an earlier run${why}; restore with: kafka-recovery restore`
}
