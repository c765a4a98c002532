import { COMPLETION_SCRIPTS } from '../completion/scripts.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'

/** Commander has already checked the shell's name against the argument's choices. */
export const completion: CommandHandler<object> = async ({ output }, _options, [shell]) => {
  output.text(COMPLETION_SCRIPTS[shell as keyof typeof COMPLETION_SCRIPTS].split('\n'))
  return EXIT.done
}
