import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'

/** File contents by relative path. A path that ends in a slash is an empty folder. */
export type Files = Readonly<Record<string, string | { readonly base64: string }>>

/** When each file was last changed, in whole seconds since 1970, by relative path. */
export type Times = Readonly<Record<string, number>>

export function readFiles(folder: string, convert: (text: string) => string): Files {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()
  return Object.fromEntries(
    paths.flatMap((path): [string, Files[string]][] => {
      const file = join(folder, path)
      if (statSync(file).isDirectory()) return readdirSync(file).length === 0 ? [[`${path}/`, '']] : []
      const bytes = readFileSync(file)
      return [[path, bytes.includes(0) ? { base64: bytes.toString('base64') } : converted(bytes.toString(), convert)]]
    }),
  )
}

export function writeFiles(folder: string, files: Files, convert: (text: string) => string): void {
  for (const [path, contents] of Object.entries(files)) {
    const isFolder = path.endsWith('/')
    mkdirSync(join(folder, isFolder ? path : dirname(path)), { recursive: true, mode: 0o700 })
    if (isFolder) continue
    const data = typeof contents === 'string' ? converted(contents, convert) : Buffer.from(contents.base64, 'base64')
    writeFileSync(join(folder, path), data, { mode: 0o600 })
  }
}

export function readTimes(folder: string, paths: readonly string[]): Times {
  return Object.fromEntries(paths.map((path) => [path, Math.floor(statSync(join(folder, path)).mtimeMs / 1_000)]))
}

export function writeTimes(folder: string, times: Times): void {
  for (const [path, seconds] of Object.entries(times)) utimesSync(join(folder, path), seconds, seconds)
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
    // The journals of a copy, and that of a remedy.
    marks: /"(target|displaced)": \{|"changes": \[/,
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
