import { afterAll, vi } from 'vitest'

// Files share a process, in an order that differs between runs. Each begins with the environment of the first.

const before = { ...process.env }

afterAll(() => {
  vi.unstubAllEnvs()
  for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name]
  Object.assign(process.env, before)
})
