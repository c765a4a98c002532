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
  /** The file and line of the setting, such as `client.properties:3`. */
  readonly where: string
  /** The value as messages may show it: `[hidden]` for passwords and for values from a config provider. */
  readonly shown: string
}

/** The setting whose value contains nested settings, and the prefix of their names in that value. */
interface Parent {
  readonly properties: ClientProperties
  readonly key: string
  readonly prefix: string
}

/** The settings of a `--command-config` file, which also collects their problems and warnings. */
export class ClientProperties {
  readonly #settings: ReadonlyMap<string, Setting>
  readonly #file: string
  readonly problems: string[]
  readonly warnings: string[]
  readonly #parent: Parent | null

  /** Settings whose problem is already reported. Further problems with them would only be consequences of it. */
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

  /**
   * Returns the JAAS options of `key` that begin with `prefix` as settings of their own, without the prefix. Their
   * values are hidden, and their problems are added to this object.
   */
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

  /** Formats a part of the value of `key` for a message. The part is hidden if the value is. */
  shownPart(key: string, part: string): string {
    const setting = this.#settings.get(key)
    return setting === undefined || setting.shown === HIDDEN ? HIDDEN : printable(part)
  }

  /** All settings, in the order of the file. */
  all(): Iterable<Setting> {
    return this.#settings.values()
  }

  /** Returns the last line of `key`'s value and the next setting in the file. Null if `key` is not set or is last. */
  following(key: string): { readonly lastLine: number; readonly next: PropertyEntry } | null {
    const index = this.#entries.findIndex((entry) => entry.key === key)
    const next = this.#entries[index + 1]
    const own = this.#entries[index]
    return own === undefined || next === undefined ? null : { lastLine: own.lastLine, next }
  }

  /**
   * Records why `key` cannot be used, with its file and line. Does nothing if the cause is already reported, such as an
   * unresolved placeholder in the value, or the same setting under librdkafka's name.
   */
  problem(key: string, text: string): void {
    if (this.#settled.has(key)) return
    const quoted = /^(["'])[\s\S]*\1$/.test(this.#settings.get(key)?.value ?? '')
    this.problems.push(this.#line(key, quoted ? `${text}; the quotes are part of the value: remove them` : text))
  }

  /** Suppresses further problems of `key`. */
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
