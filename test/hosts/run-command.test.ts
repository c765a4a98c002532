import { describe, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../src/hosts/run-command.js'

const AS_OTHER_USER = 'process.setuid(54321); console.log(process.pid); setTimeout(() => {}, 30_000)'

/** Runs `act` without root's permission to signal every process. */
function unprivileged(act: () => void): void {
  process.seteuid!(54322)
  try {
    act()
  } finally {
    process.seteuid!(0)
  }
}

describe.runIf(process.geteuid?.() === 0)('a command that this user may not signal', () => {
  test.each([
    ['signal', { kind: 'notSeen' }],
    ['timeout', { kind: 'timedOut', leftRunning: true }],
  ] as const)('is neither awaited nor reported as stopped after its %s', async (cause, end) => {
    const aborts = { signal: new AbortController(), timeout: new AbortController() }
    const lines: string[] = []
    const result = await runCommand([process.execPath, '-e', AS_OTHER_USER], {
      signal: aborts.signal.signal,
      timeout: aborts.timeout.signal,
      onLine(line) {
        lines.push(line)
        unprivileged(() => aborts[cause].abort())
      },
    })
    expect(result.end).toEqual(end)
    onTestFinished(() => void process.kill(Number(lines[0])))
  })
})
