import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const sources = fileURLToPath(new URL('../src', import.meta.url))

/**
 * Replaces the compiled `hosts/script-source.ts`, which reads the shell scripts below src/, with a module that contains
 * them. Neither the bundle nor the single executable then needs a file beside it.
 */
export function embedHostScripts(dist) {
  const paths = readdirSync(sources, { recursive: true }).filter((path) => path.endsWith('.sh'))
  const scripts = paths.sort().map((path) => [path.replaceAll(sep, '/'), readFileSync(join(sources, path), 'utf8')])
  const table = JSON.stringify(Object.fromEntries(scripts), null, 2)
  const code = `const SCRIPTS = ${table}\nexport const scriptSource = (path) => SCRIPTS[path]\n`
  writeFileSync(join(dist, 'hosts/script-source.js'), code)
}
