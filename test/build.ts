import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { cp, mkdir, mkdtemp, rename, rm, symlink, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { Plugin } from 'vitest/config'
import type { TestProject } from 'vitest/node'

declare module 'vitest' {
  interface ProvidedContext {
    /** Root of this run's own build of the package. */
    packageRoot: string
  }
}

const root = fileURLToPath(new URL('..', import.meta.url))
const BUILDS = join(root, '.cache/test-builds')
const INPUTS = ['src', 'build', 'package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json']
const KEPT_BUILDS = 3

/**
 * Tests run the real executables, built from the sources as they are now, in a folder of this run's own: two runs side by side
 * must not change each other's program. Types are checked by `npm run check`, so a type error does not end a test run here.
 */
export default async function setup({ provide }: TestProject): Promise<() => Promise<void>> {
  const dist = join(await currentBuild(), 'dist')
  const packageRoot = await mkdtemp(join(tmpdir(), 'kafka-recovery-built-'))
  await cp(dist, join(packageRoot, 'dist'), { recursive: true })
  await cp(join(root, 'bin'), join(packageRoot, 'bin'), { recursive: true })
  // The standalone executable does not ask for the package's Node.js, so neither does this copy in on-embedded-node.mjs.
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  if (process.env.TEST_EMBEDDED_NODE) manifest.engines.node = '>=0'
  await writeFile(join(packageRoot, 'package.json'), JSON.stringify(manifest, null, 2))
  await symlink(join(root, 'node_modules'), join(packageRoot, 'node_modules'))
  provide('packageRoot', packageRoot)
  return () => rm(packageRoot, { recursive: true, force: true })
}

/**
 * Has tests import the build instead of the sources, which Node.js then loads by itself: transforming and wrapping a
 * thousand files took a third of the run. `vi.mock` does not reach into the build.
 */
export function importingBuild(): Plugin {
  const sources = join(root, 'src/')
  let dist: string | undefined
  return {
    name: 'importing-build',
    enforce: 'pre',
    resolveId(specifier, importer) {
      const path = importer !== undefined && specifier.startsWith('.') ? join(dirname(importer), specifier) : ''
      if (!path.startsWith(sources) || !path.endsWith('.js')) return null
      dist ??= join(BUILDS, hashOfInputs(), 'dist')
      return join(dist, path.slice(sources.length))
    },
  }
}

/** The folder of the build of these inputs. It is made if no earlier run has, and appears whole or not at all. */
async function currentBuild(): Promise<string> {
  const folder = join(BUILDS, hashOfInputs())
  if (!existsSync(folder)) {
    await mkdir(BUILDS, { recursive: true })
    const unfinished = await mkdtemp(`${folder}-`)
    const dist = join(unfinished, 'dist')
    const tsc = join(root, 'node_modules/typescript/bin/tsc')
    await execa(process.execPath, [tsc, '-p', 'tsconfig.build.json', '--outDir', dist], { cwd: root, reject: false })
    await execa(process.execPath, [join(root, 'build/bundle.mjs'), dist], { cwd: root })
    await cp(join(root, 'package.json'), join(unfinished, 'package.json'))
    await rename(unfinished, folder).catch((error: unknown) => {
      // Another run was faster, and its build is as good.
      if (!existsSync(folder)) throw error
    })
  }
  await utimes(folder, new Date(), new Date())
  const builds = readdirSync(BUILDS).map((name) => join(BUILDS, name))
  const usedAt = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
  for (const old of builds.sort((a, b) => usedAt(b) - usedAt(a)).slice(KEPT_BUILDS)) {
    await rm(old, { recursive: true, force: true })
  }
  return folder
}

function hashOfInputs(): string {
  const hash = createHash('sha256')
  const add = (path: string): void => {
    const whole = join(root, path)
    if (statSync(whole).isDirectory()) for (const name of readdirSync(whole).sort()) add(join(path, name))
    else hash.update(`\0${path}\0`).update(readFileSync(whole))
  }
  INPUTS.forEach(add)
  return hash.digest('hex').slice(0, 16)
}
