import { resolve } from 'node:path'
import { readHeader } from '../../disks/copy/journal.js'
import { previewUndo } from '../../disks/copy/undo-copy.js'
import type { Disks } from '../../hosts/disks.js'
import { counted, shareText } from '../../lib/text/wording.js'
import { undoCopyStep } from '../../recovery/drive/named/host-steps.js'
import { copyProblemLines } from '../../recovery/drive/perform/perform-copy.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { namesText } from '../../views/grouping.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { withDisksOf } from '../tasks/disks.js'
import { takeStep } from '../tasks/driving.js'
import { localStores } from '../tasks/journals.js'

export interface UndoCopyOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly yes?: boolean
}

/**
 * Undoes a copy step, which has replaced logs of a stopped broker with those from another disk. The argument is the
 * folder with the copy's journal.
 */
export const undoCopyCommand: CommandHandler<UndoCopyOptions> = async (context, options, [path = '']) => {
  const folder = resolve(path)
  const dirs = (await readHeader(folder))?.target.dirs ?? []
  return withDisksOf(context, options, dirs, (disks) => undo(context, options, folder, disks))
}

async function undo(context: CommandContext, options: UndoCopyOptions, folder: string, disks: Disks) {
  const { output, interruption } = context
  const check = await interruption.whileReading(previewUndo(folder, disks))
  const { clusterId, target, isHeld } = check
  // `isHeld` means that an interrupted copy still keeps the broker from starting. Its undo leaves no partition out.
  const possible = check.partitions.filter(({ refusal }) => isHeld || refusal === null)
  const [refused] = isHeld ? [] : check.partitions.flatMap(({ refusal }) => refusal ?? [])
  if (isHeld) output.note(`The undo releases broker ${target.broker}, which an interrupted copy holds down.`)
  else if (possible.length === 0) {
    throw new CliError(EXIT.refused, `${refused ?? `${folder}: the copy has replaced no log`}; nothing was changed`)
  }
  output.note(
    `The undo restores the logs that broker ${target.broker} had before the copy, in ${target.dirs.join(', ')}:`,
  )
  output.note(`  ${namesText(possible, options.all === true)}`)
  output.note(
    'This broker then lacks the copied records. They stay on the source disk, and recover saves them from there.',
  )
  if (refused !== undefined)
    output.note(`It leaves ${counted(check.partitions.length - possible.length, 'log')}: ${refused}`)
  const step = undoCopyStep(localStores(), disks, folder, { ...check, partitions: possible })
  const result = await takeStep(context, step, { ...options, readOnly: options.readOnly === true })

  const restored = result.partitions.filter(({ outcome }) => outcome === 'restored').length
  for (const line of copyProblemLines(result)) output.note(line)
  if (output.json) output.document({ clusterId, broker: target.broker, partitions: result.partitions })
  else {
    output.text([
      `Restored ${shareText(restored, result.partitions.length, 'log')} on broker ${target.broker}.`,
      'Keep it stopped, and run kafka-recovery recover with the connection options of this cluster.',
    ])
  }
  return restored === result.partitions.length ? EXIT.done : EXIT.failed
}
