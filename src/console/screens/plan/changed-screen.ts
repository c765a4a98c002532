import { changeText } from '../../../recovery/rehearsal/what-if/change.js'
import { sentences } from '../../../views/document.js'
import { changeView } from '../../../views/rehearsal.js'
import { documentScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { EXPLAINED } from './report-screen.js'
import { CHANGED_SCREEN } from './run/what-if.js'
import { copyState, undoAction } from './what-if-screen.js'

/** What the last change of the copy did, as `elect --rehearse --then` prints it. */
export function changedScreen(): Screen<ConsoleData> {
  return documentScreen<ConsoleData>({
    id: CHANGED_SCREEN,
    title: 'Effects',
    headTitle: () => 'What if',
    head: ({ data }) => copyState(data.whatIf),
    parts: ({ data }) => [data.whatIf],
    document({ data: { whatIf } }) {
      if (whatIf?.trying != null) return sentences([`Trying "${changeText(whatIf.trying)}" on the copy.`])
      // After a change that failed, the numbers of the one before would be taken for its own.
      const result = whatIf?.problem === null ? whatIf.results.at(-1) : undefined
      return result === undefined
        ? []
        : changeView(result, result.partitions.length <= EXPLAINED, { stop: 'x', startKilled: 'K' })
    },
    empty: 'There is no result.',
    actions: [undoAction(CHANGED_SCREEN)],
  })
}
