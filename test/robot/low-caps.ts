import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'rolldown'
import type * as Entry from './capped-robot.js'

// The caps are constants in the sources. This file bundles them with the robot, and makes them variables in that bundle.

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const NUMBER_CONSTANT = /^(export )?const ([A-Z_]+) = (\d[\d_ *]*)$/gm

/** Values by the file's name and the constant's, such as `path MAX_PASSES`. */
export type Caps = Readonly<Record<string, number>>

export interface CappedRobot {
  readonly robot: typeof Entry
  /** Runs `work` with these values. Two calls must not overlap. It rejects if the bundle has no such constant. */
  withCaps<T>(caps: Caps, work: () => Promise<T>): Promise<T>
}

function withSetters(source: string, path: string): string {
  // A source file finds package.json relative to its own place, which is not that of the bundle.
  const code = source.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href))
  if (!path.startsWith(join(ROOT, 'src/'))) return code
  const setter = `setters.set('${basename(path, '.ts')} $2', (value) => [$2, ($2 = value)][0])`
  const registry = JSON.stringify(join(ROOT, 'test/robot/cap-setters.ts'))
  return `import { setters } from ${registry}\n${code.replace(NUMBER_CONSTANT, `$1let $2 = $3; ${setter};`)}`
}

export async function cappedRobot(): Promise<CappedRobot> {
  // As in switches.ts, the bundle has to lie below the project, and in a folder that Vitest leaves to Node.js.
  mkdirSync(join(ROOT, '.cache'), { recursive: true })
  const folder = mkdtempSync(join(ROOT, '.cache/caps-'))
  try {
    const file = join(folder, 'node_modules/robot.mjs')
    await build({
      input: join(ROOT, 'test/robot/capped-robot.ts'),
      platform: 'node',
      external: /^[^./]/,
      plugins: [{ name: 'caps', transform: withSetters }],
      output: { file, format: 'esm', codeSplitting: false },
    })
    const robot: typeof Entry = await import(file)
    const set = (caps: Caps): Caps =>
      Object.fromEntries(Object.entries(caps).map(([name, value]) => [name, robot.setters.get(name)!(value)]))
    return {
      robot,
      async withCaps(caps, work) {
        const unknown = Object.keys(caps).filter((name) => !robot.setters.has(name))
        if (unknown.length > 0) throw new Error(`The robot's program has no cap named ${unknown}.`)
        const usual = set(caps)
        return work().finally(() => set(usual))
      },
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
}
