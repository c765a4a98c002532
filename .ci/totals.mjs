// Ends the check: what failed is told once more, since of a long output often only the end is kept; then the line "N passed, N failed".
//
//   node .ci/totals.mjs FOLDER [FAILED-STEP...]      FOLDER: vitest's JSON reports, each named after its step

import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'

/**
 * A long failure is shortened in the middle. Its start names the check, and its end has the cause: the transcript of a
 * recovery ends with the step that failed.
 */
const FIRST_LINES = 5
const LAST_LINES = 45
const MAX_LINE_CHARS = 200

const [folder, ...failedSteps] = process.argv.slice(2)
let passed = 0
let failed = 0
/** The steps whose failures were printed. */
const explained = new Set()

for (const report of readdirSync(folder).filter((name) => name.endsWith('.json'))) {
  const script = report.slice(0, -'.json'.length)
  const run = JSON.parse(readFileSync(join(folder, report), 'utf8'))
  passed += run.numPassedTests
  for (const file of run.testResults) {
    const failures = file.assertionResults.filter((test) => test.status === 'failed')
    for (const test of failures) tell(script, file, test.fullName, test.failureMessages)
    // A file that does not even load, or whose preparation fails, has no failed test.
    const none = file.status === 'failed' && failures.length === 0
    if (none) tell(script, file, 'the file itself', [file.message])
    failed += failures.length + (none ? 1 : 0)
    if (failures.length > 0 || none) explained.add(script)
  }
}
// A step can also fail without a failed test: it runs none, it ends without its report, or an error comes outside of any test.
const unexplained = failedSteps.filter((step) => !explained.has(step))
for (const step of unexplained) console.log(`FAILED: ${step}: see its output above`)
console.log(`${passed} passed, ${failed + unexplained.length} failed`)

function tell(script, file, test, messages) {
  // Vitest gives a test that ran out of its time this name for a stack, and leaves its message out.
  const lines = messages
    .join('\n')
    .replace(
      'Error: STACK_TRACE_ERROR',
      'Error: the test ran out of its time: something that it waits for without a limit of its own',
    )
    .split('\n')
    .filter((line) => !/^\s+at .*(node_modules|node:internal)/.test(line))
  const omitted = lines.length - FIRST_LINES - LAST_LINES
  if (omitted > 1) lines.splice(FIRST_LINES, omitted, `[${omitted} lines omitted]`)
  console.log(`FAILED: ${script}: ${relative(process.cwd(), file.name)}: ${test}`)
  for (const line of lines) console.log(`    ${line.slice(0, MAX_LINE_CHARS)}`)
}
