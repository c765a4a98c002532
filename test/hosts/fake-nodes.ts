import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, openSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'

/** A folder with the files of a host, on which processes pass for Kafka. */
export function fakeHost() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'host-')))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  symlinkSync('/bin/sh', join(root, 'java'))
  const write = (name: string, text = ''): string => {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
    return join(root, name)
  }
  /** Starts a process called java with these arguments. @returns what ends it */
  const java = async (args: readonly string[], { lock = '', env = {} } = {}): Promise<() => Promise<void>> => {
    const argv = [join(root, 'java'), '-c', 'echo >&3; read line', 'java', ...args]
    const [program = '', ...words] = lock === '' ? argv : ['flock', lock, ...argv]
    const child = spawn(program, words, {
      cwd: root,
      env: { PATH: process.env.PATH, ...env },
      stdio: ['pipe', openSync(join(root, 'stdout.txt'), 'a'), 'ignore', 'pipe'],
    })
    const exited = once(child, 'exit')
    const stop = async (): Promise<void> => {
      child.stdin?.end()
      await exited
    }
    onTestFinished(stop)
    await once(child.stdio[3]!, 'data')
    return stop
  }
  return { root, write, java }
}
