import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { homeFolder } from '../../lib/files/home-folder.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { readStrictJson } from '../../lib/strict-json.js'
import { codeOf } from '../../lib/text/error-text.js'
import { ConfigError, fileFailure } from './config-error.js'
import { printable } from './printable.js'
import { problemsOfProfile, readStoredProfiles, type StoredProfile } from './profile-schema.js'
import { maskedCommand } from './repair-command.js'
import { ensureFolder, FILE_MODE } from './state-folder.js'

/** A saved cluster. Never holds a secret: those stay in the properties file that `commandConfig` names. */
export type Profile = StoredProfile & { readonly name: string }

/** Returns a profile for display, with anything that looks like a secret in its commands hidden. */
export function maskedProfile(stored: Profile): Profile {
  const profile = { ...stored }
  for (const key of ['hostPrefix', 'serverLogCommand'] as const) profile[key] &&= maskedCommand(profile[key])
  const commands = profile.repair?.commands
  if (commands === undefined) return profile
  const masked = Object.entries(commands).map(([name, argv]) => [name, maskedCommand(argv)])
  return { ...profile, repair: { ...profile.repair, commands: Object.fromEntries(masked) } }
}

const PROFILE_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/

/** Saved clusters, in `profiles.json` (mode 0600) of a folder. */
export class Profiles {
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
  }

  get file(): string {
    return join(this.#folder, 'profiles.json')
  }

  /** Returns the profiles sorted by name. @throws ConfigError if the file is damaged */
  async list(): Promise<Profile[]> {
    const all = this.#all()
    return Object.keys(all)
      .sort()
      .map((name) => ({ name, ...all[name] }))
  }

  /**
   * @param asker the option or command that named the profile, for the message
   * @throws ConfigError if there is no such profile, or the file is damaged
   */
  async get(name: string, asker: string): Promise<Profile> {
    const all = this.#all()
    const found = Object.hasOwn(all, name) ? all[name] : undefined
    if (found === undefined) {
      const names = Object.keys(all).sort()
      const saved = names.length === 0 ? 'none is saved' : `saved: ${printable(names.join(', '), 300)}`
      throw new ConfigError(`${asker}: there is no profile ${printable(name)}; ${saved}`)
    }
    return { name, ...found }
  }

  /** @throws ConfigError if the name is taken or the profile is invalid */
  async add(profile: Profile): Promise<void> {
    const { name, ...stored } = profile
    const problems = problemsOfProfile(stored).map((problem) => `profile ${printable(name)}: ${problem}`)
    if (!PROFILE_NAME.test(name)) {
      problems.unshift(
        `profile ${printable(name)}: a name begins with a letter or digit, and goes on with those, ".", "_" and "-", at most 64 in all`,
      )
    }
    const all = this.#all()
    if (Object.hasOwn(all, name)) {
      problems.push(`profile ${printable(name)}: the name is taken; change that profile with: profiles set`)
    }
    if (problems.length > 0) throw new ConfigError(problems)
    await this.#write({ ...all, [name]: stored })
  }

  /**
   * Replaces a saved profile with the result of `change`, and returns that result.
   * @throws ConfigError if there is no such profile, or the result is invalid
   */
  async update(name: string, change: (profile: Profile) => Profile): Promise<Profile> {
    const before = await this.get(name, 'profiles set')
    const { name: _name, ...stored } = change(before)
    const problems = problemsOfProfile(stored, before).map((problem) => `profile ${printable(name)}: ${problem}`)
    if (problems.length > 0) throw new ConfigError(problems)
    await this.#write({ ...this.#all(), [name]: stored })
    return { name, ...stored }
  }

  /** @throws ConfigError if there is none of this name, or the file is damaged */
  async remove(name: string): Promise<void> {
    await this.get(name, 'profiles remove')
    const { [name]: _removed, ...rest } = this.#all()
    await this.#write(rest)
  }

  /** Reads all profiles. A missing file has none. @throws ConfigError if the file is damaged */
  #all(): Readonly<Record<string, StoredProfile>> {
    const file = printable(this.file)
    let raw: Uint8Array
    try {
      raw = readFileSync(this.file)
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return {}
      throw new ConfigError(`${file} ${fileFailure(error)}`)
    }
    let parsed: unknown
    try {
      // Strict, because the next write would drop one of two profiles with the same name.
      parsed = readStrictJson(raw, file).value
    } catch (error) {
      if (!(error instanceof InputFileError)) throw error
      throw new ConfigError(`${error.message}; fix the file, or move it to start with no profiles`)
    }
    const read = readStoredProfiles(parsed)
    if ('problems' in read) throw new ConfigError(read.problems.map((problem) => `${file}: ${problem}`))
    return read.profiles
  }

  async #write(profiles: Readonly<Record<string, StoredProfile>>): Promise<void> {
    ensureFolder(this.#folder)
    try {
      // conf cannot be loaded without a home directory, although it is given its folder.
      if (homeFolder() === null) process.env.HOME = this.#folder
      // Loaded here, since conf is slow to load and listens to every signal. Only the `profiles` command writes.
      const { default: Conf } = await import('conf')
      // The file was read and checked before, and is replaced whole.
      const options = { configName: 'profiles', configFileMode: FILE_MODE, deserialize: () => ({}) }
      new Conf({ cwd: this.#folder, ...options }).store = { profiles }
    } catch (error) {
      throw new ConfigError(`${printable(this.file)} ${fileFailure(error)}`)
    }
  }
}

/** Formats the endpoints as values of `--broker-endpoint`. */
export function endpointOptions(brokerEndpoints: Readonly<Record<string, string>>): string[] {
  return Object.entries(brokerEndpoints).map(([broker, endpoint]) => `${broker}=${endpoint}`)
}
