import { homedir } from 'node:os'
import { isAbsolute } from 'node:path'

/**
 * The user's home as an absolute path. Null without HOME and a passwd entry, as in a container with an arbitrary uid.
 */
export function homeFolder(): string | null {
  try {
    const home = homedir()
    return isAbsolute(home) ? home : null
  } catch {
    return null
  }
}
