// Runs test/ci/main.ts through Vite, because Node.js 20 cannot import TypeScript.

import { runnerImport } from 'vite'

const { module } = await runnerImport('./test/ci/main.ts')
await module.main(...process.argv.slice(2)).catch((error) => {
  console.error(`.ci/run: ${error.message}`)
  process.exitCode = 2
})
