import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'

/** File contents by relative path. */
export type Files = Readonly<Record<string, string | { readonly base64: string }>>

export function readFiles(folder: string, convert: (text: string) => string): Files {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()
  return Object.fromEntries(
    paths
      .filter((path) => statSync(join(folder, path)).isFile())
      .map((path) => {
        const bytes = readFileSync(join(folder, path))
        return [path, bytes.includes(0) ? { base64: bytes.toString('base64') } : converted(bytes.toString(), convert)]
      }),
  )
}

export function writeFiles(folder: string, files: Files, convert: (text: string) => string): void {
  for (const [path, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true, mode: 0o700 })
    const data = typeof contents === 'string' ? converted(contents, convert) : Buffer.from(contents.base64, 'base64')
    writeFileSync(join(folder, path), data, { mode: 0o600 })
  }
}

export function sha256(data: string | Buffer): string {
  return createHash('sha256').update(data).digest('hex')
}

/** A file or a journal line that names the machine needs a new checksum. Every other one keeps the release's own. */
function converted(text: string, convert: (text: string) => string): string {
  const changed = convertedLines(text, convert)
  const seal = changed === text ? undefined : SEALS.find(({ marks }) => marks.test(text))
  if (seal === undefined) return changed
  const [before, after] = [seal.checksumOf(JSON.parse(text)), seal.checksumOf(JSON.parse(changed))]
  if (!text.includes(before)) throw new Error(`the release computes another checksum for ${text.slice(0, 80)}`)
  return changed.replace(before, after)
}

/** How the releases compute checksums. The program's own functions would hide a change of them. */
const SEALS: readonly { marks: RegExp; checksumOf(document: Record<string, unknown>): string }[] = [
  {
    marks: /^\{"kind":"kafka-recovery inspection"/,
    checksumOf: ({ kind, format, sha256: _, ...rest }) => sha256(JSON.stringify(rest)),
  },
  {
    marks: /^\{"kind":"kafka-recovery incident"/,
    checksumOf: ({ kind, format, sha256: _, ...rest }) => sha256(JSON.stringify(rest, sortedKeys)),
  },
  {
    // The journals of a copy.
    marks: /"(target|displaced)": \{/,
    checksumOf: ({ checksum: _, ...rest }) => sha256(JSON.stringify(rest, sortedKeys)),
  },
]

function sortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
}

function convertedLines(text: string, convert: (text: string) => string): string {
  return text.replace(/^(\{"crc":"\w{8}",)?(.*)$/gm, (line, head: string | undefined, rest: string) => {
    const changed = convert(rest)
    if (changed === rest) return line
    return head === undefined ? changed : `{"crc":"${crc32(changed).toString(16).padStart(8, '0')}",${changed}`
  })
}
