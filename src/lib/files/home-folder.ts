import { homedir } from 'node:os'
import { isAbsolute } from 'node:path'

/** The user's home, an absolute path. Null: HOME is not set and the user has no passwd entry (containers that run under any number). */
export function homeFolder(): string | null {
  try {
    const home = homedir()
    return isAbsolute(home) ? home : null
  } catch {
    return null
  }
}
