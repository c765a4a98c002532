import { clientConfig } from './client-configs.js'
import type { ResolvedProperties } from './config-providers.js'
import { javaTrim, type PropertyEntry } from './java-properties.js'
import { printable } from './printable.js'
import type { Secret } from './secret.js'

const HIDDEN = '[hidden]'

/** One setting as Kafka's ConfigDef sees it: placeholders resolved, value trimmed. */
export interface Setting {
  readonly key: string
  readonly value: string
  /** `client.properties:3` */
  readonly where: string
  /** The value for a message: `[hidden]` for passwords and for whatever a config provider gave. */
  readonly shown: string
}

/** The setting in whose value nested settings stand, and what their names begin with there. */
interface Parent {
  readonly properties: ClientProperties
  readonly key: string
  readonly prefix: string
}

/** The settings of one command config, and the list of what is wrong with them. Empty if there is no file. */
export class ClientProperties {
  readonly #settings: ReadonlyMap<string, Setting>
  readonly #file: string
  readonly problems: string[]
  readonly warnings: string[]
  readonly #parent: Parent | null

  /** Settings of which everything has been said. */
  readonly #settled: Set<string>
  readonly #entries: readonly PropertyEntry[]

  constructor(file: string, { entries, fromProvider, unresolved }: ResolvedProperties, parent: Parent | null = null) {
    this.#parent = parent
    this.problems = parent?.properties.problems ?? []
    this.warnings = parent?.properties.warnings ?? []
    this.#file = printable(file)
    this.#settled = new Set(unresolved)
    this.#entries = [...entries.values()].sort((a, b) => a.line - b.line)
    this.#settings = new Map(
      [...entries.values()].map(({ key, value, line }) => {
        const hidden = fromProvider.has(key) || clientConfig(key)?.type === 'password'
        const trimmed = javaTrim(value)
        return [
          key,
          { key, value: trimmed, where: `${this.#file}:${line}`, shown: hidden ? HIDDEN : printable(trimmed) },
        ]
      }),
    )
  }

  /** The JAAS options of `key` that begin with `prefix`, as settings without it. Their values are hidden; their problems are noted here. */
  nested(key: string, options: ReadonlyMap<string, Secret>, prefix: string): ClientProperties {
    const entries = new Map<string, PropertyEntry>()
    for (const [option, value] of options) {
      const name = option.slice(prefix.length)
      if (option.startsWith(prefix)) entries.set(name, { key: name, value: value.reveal(), line: 0, lastLine: 0 })
    }
    const resolved = {
      entries,
      fromProvider: new Set(entries.keys()),
      unresolved: new Set<string>(),
      problems: [],
      warnings: [],
    }
    return new ClientProperties(this.#file, resolved, { properties: this, key, prefix })
  }

  get(key: string): Setting | null {
    return this.#settings.get(key) ?? null
  }

  /** The value, or null where the setting is absent or empty. */
  text(key: string): string | null {
    const value = this.#settings.get(key)?.value ?? ''
    return value === '' ? null : value
  }

  /** `part` of the value of `key`, for a message: hidden where the value is. */
  shownPart(key: string, part: string): string {
    const setting = this.#settings.get(key)
    return setting === undefined || setting.shown === HIDDEN ? HIDDEN : printable(part)
  }

  /** All settings, in the order of the file. */
  all(): Iterable<Setting> {
    return this.#settings.values()
  }

  /** Where the value of `key` ends, and the setting that the file has behind it. Null: not set, or the last one. */
  following(key: string): { readonly lastLine: number; readonly next: PropertyEntry } | null {
    const index = this.#entries.findIndex((entry) => entry.key === key)
    const next = this.#entries[index + 1]
    const own = this.#entries[index]
    return own === undefined || next === undefined ? null : { lastLine: own.lastLine, next }
  }

  /**
   * Notes that `key` cannot be used: one line with file, line (where it is set) and key. Not for a setting of which
   * everything has been said already: a placeholder is left in its value, or it is there under another name.
   */
  problem(key: string, text: string): void {
    if (this.#settled.has(key)) return
    const quoted = /^(["'])[\s\S]*\1$/.test(this.#settings.get(key)?.value ?? '')
    this.problems.push(this.#line(key, quoted ? `${text}; the quotes are part of the value: remove them` : text))
  }

  /** From here on nothing more is noted about `key`. */
  settle(key: string): void {
    this.#settled.add(key)
  }

  isSettled(key: string): boolean {
    return this.#settled.has(key)
  }

  warn(key: string, text: string): void {
    this.warnings.push(this.#line(key, text))
  }

  #line(key: string, text: string): string {
    const parent = this.#parent
    if (parent !== null) return parent.properties.#line(parent.key, `option ${parent.prefix}${printable(key)}: ${text}`)
    return `${this.#settings.get(key)?.where ?? this.#file}: ${printable(key)}: ${text}`
  }
}
