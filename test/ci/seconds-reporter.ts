import type { Reporter, TestModule } from 'vitest/node'
import { addSeconds } from './seconds.js'
import { keyOf, testFileOf } from './test-files.js'

/**
 * Adds the time of each file to the JSON report that SECONDS_REPORT names, as soon as the file has passed.
 *
 * Vitest's own JSON report cannot serve. It is written only when the run ends, it does not name a file's project, and its
 * times leave out `beforeAll`, where most files start their cluster.
 */
export default class SecondsReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const report = process.env.SECONDS_REPORT
    // A file that fails may have ended early, or waited for a timeout.
    if (report === undefined || !module.ok()) return
    const { collectDuration, duration } = module.diagnostic()
    addSeconds(report, { [keyOf(testFileOf(module))]: Math.ceil((collectDuration + duration) / 1_000) })
  }
}
