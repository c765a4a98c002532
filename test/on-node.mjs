// Runs the unit tests on each Node.js that people run, from the npm registry.
//   node test/on-node.mjs [VERSION... [-- ARGUMENTS OF VITEST]]      default: all
import { spawnSync } from 'node:child_process'

const VERSIONS = ['20', '22', '24', 'latest']

const given = process.argv.slice(2)
const end = given.includes('--') ? given.indexOf('--') : given.length
const versions = end === 0 ? VERSIONS : given.slice(0, end)
const failed = versions.filter((version) => {
  console.log(`== Node.js ${version}`)
  const node = ['--yes', '--package', `node-${process.platform}-${process.arch}@${version}`, '--', 'node']
  const tests = ['node_modules/vitest/vitest.mjs', 'run', '--project', 'unit', ...given.slice(end + 1)]
  return spawnSync('npx', [...node, ...tests], { stdio: 'inherit' }).status !== 0
})
console.log(failed.length === 0 ? `passed on ${versions.join(', ')}` : `failed on ${failed.join(', ')}`)
process.exitCode = failed.length === 0 ? 0 : 1
