import { findRestorable, unfinishedOn } from '../../../election/journal/found.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

/** What earlier runs have left on this cluster, looked for again; where that fails a notice says so. */
export async function findLeftOrders(
  control: ConsoleControl<ConsoleData>,
  { journals }: Pick<ConsoleServices, 'journals'>,
): Promise<void> {
  try {
    const found = await findRestorable(journals.storage, journals.processes)
    control.update((data) => {
      const clusterId = data.watched.snapshot?.clusterId
      return clusterId === undefined ? data : { ...data, unfinished: unfinishedOn(found, clusterId) }
    })
  } catch (error) {
    control.notice(`Journals of earlier runs cannot be looked for: ${errorText(error)}`, 'warning')
  }
}
