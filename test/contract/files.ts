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

/** A journal line that names the machine needs a new checksum. Every other line keeps the release's own. */
function converted(text: string, convert: (text: string) => string): string {
  return text.replace(/^(\{"crc":"\w{8}",)?(.*)$/gm, (line, head: string | undefined, rest: string) => {
    const changed = convert(rest)
    if (changed === rest) return line
    return head === undefined ? changed : `{"crc":"${crc32(changed).toString(16).padStart(8, '0')}",${changed}`
  })
}
