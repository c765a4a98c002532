import type { Place } from '../../../model/console-data.js'

/** The words of the commands that show a salvage, and that replay it on this cluster. */
export function salvageCommands({ program, connectionOptions }: Place, folder: string) {
  return {
    show: [...program, 'salvage', 'show', folder],
    produce: [...program, 'salvage', 'produce', folder, ...connectionOptions],
  }
}
