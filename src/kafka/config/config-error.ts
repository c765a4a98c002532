import { TooLargeError } from '../../lib/read-limited.js'
import { codeOf } from '../../lib/text/error-text.js'

/**
 * Invalid configuration, thrown before any connection is made. It lists all problems at once, one on each line. No line
 * contains a secret, the value of a password setting, or the inside of a placeholder.
 */
export class ConfigError extends Error {
  override readonly name = 'ConfigError'
  /** The exit code for wrong usage and malformed input (docs/reference/scripts.md). */
  readonly exitCode = 2
  readonly problems: readonly string[]

  constructor(problems: string | readonly string[]) {
    const lines = typeof problems === 'string' ? [problems] : [...problems]
    super(lines.join('\n'))
    this.problems = lines
  }
}

/** Describes why a file could not be read, such as `does not exist`. Never quotes the message of a system error. */
export function fileFailure(error: unknown): string {
  if (error instanceof TooLargeError) return error.message
  const code = codeOf(error)
  switch (code) {
    case 'ENOENT':
      return 'does not exist'
    case 'ENOTDIR':
      return 'does not exist (a part of its path is not a directory)'
    case 'EACCES':
    case 'EPERM':
      return 'is not readable (permission denied)'
    case 'EISDIR':
      return 'is a directory, not a file'
    default:
      return code === undefined ? 'could not be read' : `could not be read (${code})`
  }
}
