import { resolve } from 'node:path'
import { readRemedies } from '../../disks/remedy/journal.js'
import { changesToUndo, isInterrupted } from '../../disks/remedy/undo.js'
import { hostPath } from '../../lib/files/host-path.js'
import { undoRemedyStep } from '../../recovery/drive/named/host-steps.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { changesTable, undoWords } from '../../views/inspection.js'
import { documentText } from '../../views/render.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { withDisksOf } from '../tasks/disks.js'
import { takeStep } from '../tasks/driving.js'
import { localStores } from '../tasks/journals.js'

interface UndoRemedyOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly yes?: boolean
}

/**
 * Undoes a remedy, which is a change of files that lets a stopped node start again. The argument is the remedy's
 * folder. A rebuild of the metadata log is a remedy in several parts, each with its own journal.
 */
export const undoRemedyCommand: CommandHandler<UndoRemedyOptions> = async (context, options, [path = '']) => {
  const { output, interruption } = context
  const journals = await readRemedies(resolve(path))
  const hosts = [...new Set(journals.map(({ broker }) => hostPath(broker)))]
  return withDisksOf(context, options, hosts, async (disks) => {
    // Every part is checked before the first is undone, so a node that has run since keeps the whole rebuild in place.
    const read = journals.map(async (journal) => ({
      journal,
      changes: await changesToUndo(disks, journal),
      wasInterrupted: await isInterrupted(disks, journal),
    }))
    const parts = (await interruption.whileReading(Promise.all(read))).filter(
      (part) => part.changes.length > 0 || part.wasInterrupted,
    )
    const main = parts.find(({ changes }) => changes[0]?.kind === 'install') ?? parts[0]
    if (main === undefined)
      throw new CliError(EXIT.refused, `${path}: none of its changes is in place; nothing was changed`)
    for (const { journal, changes, wasInterrupted } of parts) {
      const { broker } = journal
      if (wasInterrupted)
        output.note(`The remedy was interrupted. Its unfinished files are removed, and node ${broker} is released.`)
      if (changes.length > 0)
        output.note(`The undo makes these changes on node ${broker}, which bring the faults back:`)
      const table = documentText(changesTable(changes, undoWords), { width: output.columns, all: options.all === true })
      for (const line of table) output.note(typeof line === 'string' ? line : line.text)
    }
    const [{ clusterId, broker }, changes] = [main.journal, parts.flatMap((part) => part.changes)]
    const step = undoRemedyStep(localStores(), disks, broker, parts)
    const { problem, text } = await takeStep(context, step, { ...options, readOnly: options.readOnly === true })
    if (output.json) output.document({ clusterId, broker, changes, problem })
    else output.text([text])
    return problem === null ? EXIT.done : EXIT.failed
  })
}
