// Runs test/ci/main.ts through Vite, because its imports name .js files, which Node.js does not resolve to TypeScript.

import { runnerImport } from 'vite'

const { module } = await runnerImport('./test/ci/main.ts')
await module.main(...process.argv.slice(2)).catch((error) => {
  console.error(`.ci/run: ${error.message}`)
  process.exitCode = 2
})
