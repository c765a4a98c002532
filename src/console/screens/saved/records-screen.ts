import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { count, counted } from '../../../lib/text/wording.js'
import { sentences } from '../../../views/document.js'
import { type RecordRow, recordColumns } from '../../../views/records-text.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ReadPage, SavedPage } from '../../model/saved-state.js'
import { recordDetails } from '../compare/records-screen.js'
import { PAGE_RECORDS, SAVED_RECORDS_SCREEN, showPage } from './read-saved.js'

type Context = ActionContext<ConsoleData>

/** The saved records of one replica, a page at a time. Keys, values and headers are escaped. */
export function savedRecordsScreen(): Screen<ConsoleData> {
  const rows = lastOf<RecordRow>()
  return listScreen<ConsoleData, RecordRow>({
    id: SAVED_RECORDS_SCREEN,
    title: 'Saved records of a partition',
    key: ({ cells }) => cells.offset,
    words: ({ cells }) => Object.values(cells).join(' '),
    sorts: [{ id: 'offset', label: 'by offset', compare: null }],
    markable: false,
    all: ({ data: { saved } }) =>
      rows([saved.page], () => readOf(saved.page)?.records.map((cells) => ({ cells })) ?? []),
    columns: (shown) => (shown.length === 0 ? [] : recordColumns(shown)),
    heading: ({ data }) => titleOf(data.saved.page),
    head: ({ data: { saved } }) =>
      sentences([typeof saved.page?.read === 'string' ? saved.page.read : null], 'offline'),
    empty({ data: { saved }, list }) {
      if (saved.page?.read == null) return 'The file is being checked and read.'
      if (typeof saved.page.read === 'string') return 'No record is shown.'
      return list.filter === ''
        ? 'No record is saved from this offset on.'
        : 'No record of this page matches the filter.'
    },
    details: recordDetails,
    actions: () => [
      turn('next', 'n', (page) => {
        const next = readOf(page)?.next ?? null
        return next === null ? null : [...page.starts, next]
      }),
      turn('previous', 'N', ({ starts }) => (starts.length < 2 ? null : starts.slice(0, -1))),
      {
        id: 'saved-records.offset',
        keys: ['o'],
        label: 'go to an offset',
        hint: 'go to offset',
        hintOrder: 30,
        scope: SAVED_RECORDS_SCREEN,
        enabled: ({ data }) => readOf(data.saved.page) !== null,
        run: goToOffset,
      },
    ],
  })
}

function readOf(page: SavedPage | null): ReadPage | null {
  return typeof page?.read === 'object' ? page.read : null
}

function titleOf(page: SavedPage | null): string {
  if (page === null) return 'Saved records'
  const { file } = page
  return `${partitionName(file)}: ${counted(file.records, 'record')} saved from broker ${file.broker}`
}

/** `startsOf`: the `starts` of the page to turn to. Null: there is no such page. */
function turn(which: string, key: string, startsOf: (page: SavedPage) => readonly number[] | null): Action<Context> {
  const wanted = ({ data: { saved } }: Context): Omit<SavedPage, 'read'> | null => {
    const starts = saved.page === null || saved.page.read === null ? null : startsOf(saved.page)
    return saved.page && starts && { ...saved.page, starts }
  }
  return {
    id: `saved-records.${which}`,
    keys: [key],
    label: `show the ${which} ${count(PAGE_RECORDS)} records`,
    hint: `${which} page`,
    hintOrder: 10,
    scope: SAVED_RECORDS_SCREEN,
    enabled: (context) => wanted(context) !== null || `there is no ${which} page`,
    run(context) {
      const page = wanted(context)
      return page && showPage(context.control, page)
    },
  }
}

async function goToOffset({ control, data: { saved } }: Context): Promise<void> {
  const typed = await control.ask({ label: 'Show the records from this offset on:' })
  if (typed === null || saved.page === null) return
  const digits = typed.trim().replaceAll(',', '')
  if (!/^\d{1,15}$/.test(digits)) return control.notice(`"${typed}" is not an offset.`, 'warning')
  await showPage(control, { ...saved.page, starts: [...saved.page.starts, Number(digits)] })
}
