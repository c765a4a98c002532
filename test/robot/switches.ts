import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'rolldown'
import { parseAst } from 'rolldown/parseAst'
import type * as Entry from './switchable-robot.js'

// The sources have no switch for tests. This file bundles them with the robot, and adds the switches to that bundle alone.

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const ENTRY = join(ROOT, 'test/robot/switchable-robot.ts')
const STEPS_FOLDER = join(ROOT, 'src/assessment/steps/')

/** The robot on a copy of the program in which one rule or safeguard can be disabled. */
export interface SwitchableRobot {
  readonly robot: typeof Entry
  /** The names in RULES, in their order. */
  readonly rules: readonly string[]
  /** Runs `work` while that rule or safeguard is disabled. Two calls must not overlap. */
  without<T>(name: string, work: () => Promise<T>): Promise<T>
}

/** Text that is inserted into a source file at this offset. */
type Insertion = readonly [at: number, text: string]

/** A source file finds package.json relative to its own place, which is not that of the bundle. */
function withOwnUrl(code: string, path: string): string {
  return code.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href))
}

/**
 * A disabled rule gives no step at its place in RULES, although other rules may still call it. A disabled safeguard
 * returns at once, wherever it is called.
 *
 * @param safeguards the expression that each disabled safeguard returns, by the name of its function
 * @throws Error if src/assessment/steps/ does not declare each safeguard exactly once, or has no list RULES of names
 */
export async function switchableRobot(safeguards: Readonly<Record<string, string>>): Promise<SwitchableRobot> {
  const rules: string[] = []
  const declared: string[] = []
  const isDisabled = (name: string): string => `switches.disabled === '${name}'`

  const insertionsIn = (code: string): Insertion[] =>
    parseAst(code, { lang: 'ts' }).body.flatMap((statement): Insertion[] => {
      const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement
      if (node?.type === 'FunctionDeclaration' && Object.hasOwn(safeguards, node.id!.name)) {
        const { name } = node.id!
        declared.push(name)
        return [[node.body!.start + 1, `if (${isDisabled(name)}) return ${safeguards[name]};`]]
      }
      const [variable] = node?.type === 'VariableDeclaration' ? node.declarations : []
      if (variable?.id.type !== 'Identifier' || variable.id.name !== 'RULES') return []
      if (variable.init?.type !== 'ArrayExpression') throw new Error('RULES is not an array literal.')
      return variable.init.elements.flatMap((rule): Insertion[] => {
        if (rule?.type !== 'Identifier') throw new Error('An entry of RULES is not the name of a function.')
        rules.push(rule.name)
        return [
          [rule.start, `(world) => ${isDisabled(rule.name)} ? null : `],
          [rule.end, '(world)'],
        ]
      })
    })

  const withSwitches = (code: string, path: string): string | null => {
    const insertions = path.startsWith(STEPS_FOLDER) ? insertionsIn(code) : []
    if (insertions.length === 0) return null
    const changed = insertions.reduceRight((text, [at, added]) => text.slice(0, at) + added + text.slice(at), code)
    return `import { switches } from ${JSON.stringify(ENTRY)}\n${changed}`
  }

  // The bundle imports packages, so it has to lie below the folder that holds node_modules.
  mkdirSync(join(ROOT, '.cache'), { recursive: true })
  const folder = mkdtempSync(join(ROOT, '.cache/switches-'))
  try {
    // Vitest lets Node.js load a file in node_modules, instead of transforming and caching it at each run.
    const file = join(folder, 'node_modules/robot.mjs')
    await build({
      input: ENTRY,
      platform: 'node',
      external: /^[^./]/,
      plugins: [
        { name: 'switches', transform: withSwitches },
        { name: 'own-urls', transform: withOwnUrl },
      ],
      output: { file, format: 'esm', codeSplitting: false },
    })
    const unclear = Object.keys(safeguards).filter((name) => declared.filter((one) => one === name).length !== 1)
    if (unclear.length > 0) throw new Error(`src/assessment/steps/ has no function, or several, named ${unclear}.`)
    if (rules.length === 0) throw new Error('src/assessment/steps/ has no list named RULES.')
    const robot: typeof Entry = await import(file)
    return {
      robot,
      rules,
      async without(name, work) {
        if (!rules.includes(name) && !declared.includes(name)) throw new Error(`${name} has no switch.`)
        robot.switches.disabled = name
        try {
          return await work()
        } finally {
          robot.switches.disabled = null
        }
      },
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
}
