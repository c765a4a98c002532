import { resolve } from 'node:path'
import { changesToUndo, isInterrupted, readRemedy } from '../../disks/remedy/remedy.js'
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

export const undoRemedyCommand: CommandHandler<UndoRemedyOptions> = async (context, options, [path = '']) => {
  const { output, interruption } = context
  const journal = await readRemedy(resolve(path))
  const { clusterId, broker } = journal
  return withDisksOf(context, options, [hostPath(broker)], async (disks) => {
    const changes = await interruption.whileReading(changesToUndo(disks, journal))
    const wasInterrupted = await isInterrupted(disks, journal)
    if (changes.length === 0 && !wasInterrupted)
      throw new CliError(EXIT.refused, `${path}: none of its changes is in place; nothing was changed`)
    if (wasInterrupted)
      output.note(`The remedy was interrupted. Its unfinished files are removed, and broker ${broker} is released.`)
    if (changes.length > 0) {
      output.note(`The undo makes these changes on broker ${broker}, which bring the faults back:`)
    }
    for (const line of documentText(changesTable(changes, undoWords), {
      width: output.columns,
      all: options.all === true,
    })) {
      output.note(typeof line === 'string' ? line : line.text)
    }
    const step = undoRemedyStep(localStores(), disks, journal, changes.length)
    const { problem, text } = await takeStep(context, step, { ...options, readOnly: options.readOnly === true })
    if (output.json) output.document({ clusterId, broker, changes, problem })
    else output.text([text])
    return problem === null ? EXIT.done : EXIT.failed
  })
}
