import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { onTestFinished, vi } from 'vitest'

/** Makes the relays of `kubectl exec` lead to these local ports or errors, by pod. Returns a function that lists its calls. */
export function forwarded(answers: Record<string, number | string>): () => { pid: number; line: string }[] {
  const folder = mkdtempSync(join(tmpdir(), 'forwards-'))
  for (const [name, answer] of Object.entries({ calls: '', ...answers })) writeFileSync(join(folder, name), `${answer}`)
  vi.stubEnv('FORWARDS', folder)
  vi.stubEnv('PATH', `${resolve('test/hosts/supervisors/kubernetes')}:${process.env.PATH}`)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  return () =>
    [...readFileSync(join(folder, 'calls'), 'utf8').matchAll(/(\d+) (.*)/g)].map(([, pid, line]) => ({
      pid: Number(pid),
      line: line!,
    }))
}
