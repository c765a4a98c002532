import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { onTestFinished, vi } from 'vitest'

const FOLDER = resolve('test/hosts/supervisors/docker')

/** The parts of `docker inspect` that tests vary. */
export interface Inspected {
  Id: string
  Name: string
  Path: string
  Created: string
  State: object
  HostConfig: object
  Config: { Env: string[]; Labels: Record<string, string> }
}

/**
 * What Docker 20.10 printed in test/guest/docker-changes.test.ts. Node 71 (`a`) is held while its twin runs, node 72
 * (`b`) is stopped, and node 73 (`c`) runs with its logs on no volume.
 */
export function recorded() {
  const lines = readFileSync(`${FOLDER}/recorded/inspect.jsonl`, 'utf8').trim().split('\n')
  const all = lines.map((line): Inspected => JSON.parse(line))
  const named = (pattern: RegExp) => all.find(({ Name }) => pattern.test(Name))!
  return { all, a: named(/a-1$/), b: named(/b-1$/), c: named(/c-1$/), hold: named(/hold/), helper: named(/helper/) }
}

/** A copy of a container under another name. Later variables win. */
export function copyOf(original: Inspected, name: string, project: string, ...variables: string[]): Inspected {
  const Labels = { 'com.docker.compose.project': project }
  const Config = { ...original.Config, Labels, Env: [...original.Config.Env, ...variables] }
  return { ...structuredClone(original), Id: name, Name: `/${name}`, Config }
}

/** A node of the project that Compose has created from this file. */
export function createdFrom(file: string, project: string): Inspected {
  const node = copyOf(recorded().b, `${project}-1`, project)
  node.Config.Labels['com.docker.compose.project.working_dir'] = dirname(file)
  node.Config.Labels['com.docker.compose.project.config_files'] = file
  return node
}

/** Puts a docker command on the PATH that shows these containers. Returns a function that lists its calls. */
export function replay(containers: readonly Inspected[], answers: Record<string, string> = {}): () => string[] {
  const folder = mkdtempSync(join(tmpdir(), 'docker-'))
  const files = {
    calls: '',
    context: 'unix:///var/run/docker.sock\n',
    ps: containers.map(({ Id }) => `${Id}\n`).join(''),
    inspect: JSON.stringify(containers),
    [`cp-${recorded().a.Id}`]: readFileSync(`${FOLDER}/recorded/settings.tar`),
    ...answers,
  }
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content)
  for (const name of ['COMPOSE_PROJECT_NAME', 'COMPOSE_FILE']) vi.stubEnv(name, undefined)
  vi.stubEnv('REPLAY', folder)
  vi.stubEnv('PATH', `${FOLDER}:${process.env.PATH}`)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    // A helper that has just ended may still note its removal.
    return rm(folder, { recursive: true, maxRetries: 5 })
  })
  return () => readFileSync(join(folder, 'calls'), 'utf8').trim().split('\n')
}
