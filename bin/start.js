import { existsSync, readFileSync } from 'node:fs'
import * as module from 'node:module'
import { fileURLToPath } from 'node:url'

/**
 * Starts one of the programs. What is missing for that is one line (with --json a document), not a stack trace: this file has to load in any Node.js
 * that knows modules.
 */
export async function start(program) {
  const main = new URL('../dist/bundle/main.js', import.meta.url)
  const missing = whatIsMissing(main)
  if (missing === null) {
    // Compiled code is kept for the next start, if this user may write beside the bundle. In Node's default folder,
    // below /tmp, another user of the machine could replace that code.
    module.enableCompileCache(fileURLToPath(new URL('../dist/compile-cache', import.meta.url)))
    const { main: run } = await import(main.href)
    await run(program, process.argv.slice(2))
    return
  }
  process.exitCode = 1
  if (process.argv.includes('--json')) console.log(JSON.stringify({ error: { exit: 1, message: missing } }))
  else console.error(`${program}: ${missing}`)
}

function whatIsMissing(main) {
  const { engines } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  const oldest = Number(engines.node.replace('>=', ''))
  if (Number.parseInt(process.versions.node, 10) < oldest) {
    return `needs Node.js ${oldest} or newer, this is ${process.versions.node}`
  }
  // npm ci --ignore-scripts builds nothing, NODE_ENV=production leaves out what the build needs.
  if (existsSync(main)) return null
  const folder = fileURLToPath(new URL('..', import.meta.url)).replace(/\/$/, '')
  return `not built yet. Run in ${folder}: npm ci --include=dev && npm run build`
}
