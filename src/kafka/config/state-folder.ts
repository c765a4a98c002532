import { existsSync } from 'node:fs'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { homeFolder } from '../../lib/files/home-folder.js'
import { InLogDirError } from '../../lib/files/log-directories.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { codeOf } from '../../lib/text/error-text.js'
import { ConfigError, fileFailure } from './config-error.js'
import { printable } from './printable.js'

const NAME = 'kafka-recovery'
/** Only the owner may read and write. */
export const FILE_MODE = 0o600

/** Where things are kept between runs; the folders need not exist yet. */
export interface StateFolders {
  readonly journal: string
  readonly reports: string
  /** Where records are saved by default. */
  readonly salvages: string
  /** Holds the file of saved clusters. */
  readonly profiles: string
}

/**
 * Returns the folders below `$KAFKA_RECOVERY_HOME` if it is set. Otherwise journals and reports go in the XDG state
 * folder, and profiles in the XDG config folder. A relative XDG variable is ignored, as the specification requires.
 *
 * @throws ConfigError if KAFKA_RECOVERY_HOME is relative, since journals must not depend on the working directory, or
 * if neither these variables nor a home directory exist
 */
export function stateFolders(env: Readonly<Record<string, string | undefined>> = process.env): StateFolders {
  const home = env.KAFKA_RECOVERY_HOME
  if (home !== undefined && home !== '') {
    if (!isAbsolute(home)) throw new ConfigError(`KAFKA_RECOVERY_HOME: ${printable(home)}: has to be an absolute path`)
    const root = resolve(home)
    return {
      journal: join(root, 'journal'),
      reports: join(root, 'reports'),
      salvages: join(root, 'salvages'),
      profiles: root,
    }
  }
  const { state, data = state, config } = systemFolders(env)
  return {
    journal: join(state, 'journal'),
    reports: join(state, 'reports'),
    salvages: join(data, 'salvages'),
    profiles: config,
  }
}

/** The path of an entry in the state folder, beside the journals. @throws ConfigError if that folder is not known */
export function inStateFolder(
  name: 'drafts' | 'errors' | 'names.json' | 'salvage-index' | 'salvages' | 'seen',
): string {
  const { journal, salvages } = stateFolders()
  return name === 'salvages' ? salvages : join(dirname(journal), name)
}

/** The folders that hold records saved to the default location. There are two if the state is still in macOS's Logs. */
export function defaultSalvageFolders(): string[] {
  const { journal, salvages } = stateFolders()
  return [...new Set([salvages, join(dirname(journal), 'salvages')])]
}

/** The platform's standard folders: those of ~/Library on macOS, and the XDG folders elsewhere. */
function systemFolders(env: Readonly<Record<string, string | undefined>>): {
  state: string
  data?: string
  config: string
} {
  if (process.platform === 'darwin') {
    const library = join(knownHome(), 'Library')
    const [data, logs] = [join(library, 'Application Support', NAME), join(library, 'Logs', NAME)]
    // Saved records may be the only copy, and cleaning tools empty Logs, so they go to Application Support. State that
    // an earlier release left in Logs stays in use there, since it holds facts about incidents, and absolute paths.
    const isInLogs = existsSync(logs) && !existsSync(join(data, 'seen'))
    return { state: isInLogs ? logs : data, data, config: join(library, 'Preferences', NAME) }
  }
  const from = (variable: string, ...below: readonly string[]) => {
    const folder = env[variable] ?? ''
    return join(isAbsolute(folder) ? folder : join(knownHome(), ...below), NAME)
  }
  return { state: from('XDG_STATE_HOME', '.local', 'state'), config: from('XDG_CONFIG_HOME', '.config') }
}

function knownHome(): string {
  const home = homeFolder()
  if (home !== null) return home
  throw new ConfigError(
    'no home directory: HOME is not set and this user has no passwd entry: set KAFKA_RECOVERY_HOME to a folder for journals, reports and profiles',
  )
}

/**
 * Creates a folder (mode 0700) and its missing parents.
 *
 * @throws ConfigError with the folder and the cause
 */
export function ensureFolder(folder: string): void {
  try {
    makeFolder(folder)
  } catch (error) {
    if (error instanceof InLogDirError) throw new ConfigError(`${error.message} in KAFKA_RECOVERY_HOME`)
    const exists = codeOf(error) === 'EEXIST' && existsSync(folder)
    throw new ConfigError(
      `${printable(folder)}: ${exists ? 'is a file, a folder is needed' : `cannot be made: ${fileFailure(error)}`}; set KAFKA_RECOVERY_HOME to a folder that can be written`,
    )
  }
}
