import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('../..', import.meta.url))
export const documents = [
  ...['README.md', 'CONTRIBUTING.md', 'SECURITY.md', 'CHANGELOG.md'],
  ...readdirSync(join(root, 'docs'), { recursive: true })
    .map((name) => `docs/${name}`)
    .filter((path) => path.endsWith('.md')),
]

/** The pages and their pictures, which the npm and Debian packages install. */
export const manual = [...documents, ...readdirSync(join(root, 'screenshots')).map((name) => `screenshots/${name}`)]

/** What an operator reads: no contributor's page, and no history. */
export const operatorDocuments = documents.filter(
  (path) => path === 'README.md' || (path.startsWith('docs/') && !/^docs\/(contributing\/|architecture)/.test(path)),
)

/** Whether a line of a document starts one of the two programs. */
export function isOurs(command: string): boolean {
  return /^kafka-(unclean-)?recovery /.test(command)
}

/** A folder for the PATH, with both programs under the names that an installation gives them. */
export function installIn(folder: string, bin: (program: string) => string): string {
  const installed = join(folder, 'bin')
  mkdirSync(installed)
  for (const program of ['kafka-recovery', 'kafka-unclean-recovery'])
    symlinkSync(bin(program), join(installed, program))
  return installed
}

/** The commands that documents show, in their order: lines of ```sh blocks. */
export function commandsOf(document: string): string[] {
  const blocks = readFileSync(join(root, document), 'utf8').matchAll(/^```sh\n([\s\S]*?)^```/gm)
  return [...blocks].flatMap(([, block = '']) =>
    block
      .replace(/\\\n */g, '')
      .split('\n')
      .map((line) => line.replace(/\s+#.*/, '').trim()),
  )
}
