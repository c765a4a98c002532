// Runs unit tests on the Node.js of the standalone executable, from the npm registry.
//   node test/on-embedded-node.mjs [ARGUMENTS OF VITEST]
import { spawnSync } from 'node:child_process'
import { EMBEDDED_NODE } from '../build/embedded-node.mjs'

const node = ['--yes', '--package', `node-${process.platform}-${process.arch}@${EMBEDDED_NODE}`, '--', 'node']
const tests = ['node_modules/vitest/vitest.mjs', 'run', '--project', 'unit', ...process.argv.slice(2)]
const env = { ...process.env, TEST_EMBEDDED_NODE: '1' }
process.exitCode = spawnSync('npx', [...node, ...tests], { stdio: 'inherit', env }).status ?? 1
