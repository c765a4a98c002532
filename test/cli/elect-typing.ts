import { join } from 'node:path'
import { spawn } from '@lydell/node-pty'
import { inject } from 'vitest'

/** elect in a real terminal: waits for its question, lets `meanwhile` happen, types `answer`, and reports how it ended. */
export async function electTyping(
  args: readonly string[],
  answer: string,
  meanwhile: () => Promise<void> = async () => {},
): Promise<{ exit: number; screen: string }> {
  const terminal = spawn(process.execPath, [join(inject('packageRoot'), 'bin/kafka-recovery.js'), 'elect', ...args], {
    cols: 120,
    rows: 40,
    env: { ...process.env, NO_COLOR: '1' },
  })
  let screen = ''
  let answered = false
  terminal.onData((data) => {
    screen += data
    if (!answered && /Type "elect .*: /.test(screen)) {
      answered = true
      void meanwhile().then(() => terminal.write(answer))
    }
  })
  const exit = await new Promise<number>((resolve) => terminal.onExit(({ exitCode }) => resolve(exitCode)))
  return { exit, screen }
}
