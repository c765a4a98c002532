// npm runs this after `npm ci`, before `npm pack` and in its clone of a git URL: it builds the programs, or says in one line why it cannot.
import { spawnSync } from 'node:child_process'
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const { env } = process
const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global'

// For a git URL npm clones, runs an inner `npm install` in the clone, packs the clone and unpacks that at its destination.
// The inner install and the packing each run this script. Only the inner install sets this variable.
const isInnerInstall = env._PACOTE_NO_PREPARE_ !== undefined
const isClone = /[\\/]_cacache[\\/]tmp[\\/]git-clone[^\\/]*[\\/]$/.test(root)

// The packing builds, so the inner install need not.
if (!(isClone && isInnerInstall)) process.exitCode = prepare()

function prepare() {
  // The inner install inherits --global. It then links the clone as the global package, and installs none of its dependencies.
  if (isClone && isGlobal) {
    removeLinkToClone()
    const status = npm(
      'ci',
      '--global=false',
      '--location=project',
      '--prefix',
      root,
      '--include=dev',
      '--include=optional',
      '--ignore-scripts',
    )
    if (status !== 0) return status
  }
  // With NODE_ENV=production npm leaves out what the build needs.
  const missing = ['typescript', 'rolldown'].filter((name) => !existsSync(`${root}node_modules/${name}`))
  if (missing.length === 0) return npm('run', 'build', '--global=false', '--location=project', '--prefix', root)
  console.error(
    `kafka-recovery: not built: the development dependencies ${missing.join(' and ')} are missing. Run: npm ci --include=dev`,
  )
  return 1
}

/** npm would unpack through that link into the clone, which it deletes afterwards. */
function removeLinkToClone() {
  const installed = join(env.npm_config_global_prefix, 'lib/node_modules', env.npm_package_name)
  if (lstatSync(installed, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return
  if (realpathSync(installed) !== realpathSync(root)) return
  unlinkSync(installed)
  mkdirSync(installed)
}

function npm(...args) {
  return spawnSync('npm', args, { cwd: root, stdio: 'inherit' }).status ?? 1
}
