import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { findDeployment } from '../../../../src/hosts/supervisors/docker/deployment.js'
import { copyOf, createdFrom, recorded, replay } from './replay.js'

interface Place {
  /** The Compose file of each project that has a container. */
  readonly projects: Readonly<Record<string, string>>
  /** Beside mine/compose.yaml. */
  readonly files?: Readonly<Record<string, string>>
  readonly cwd?: string
  readonly env?: Readonly<Record<string, string>>
  /** The containers that belong to no project. */
  readonly plain?: readonly string[]
  /** The project or plain container whose image is not recognised. */
  readonly unrecognised?: string
}

async function choiceIn({ projects, files, cwd = 'mine', env, plain = [], unrecognised }: Place): Promise<string> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'compose-')))
  for (const [path, text] of Object.entries({ 'mine/compose.yaml': '', ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  symlinkSync('mine', join(root, 'link'))
  const containers = [...Object.keys(projects), ...plain].map((name) => {
    const file = projects[name]
    const node = file === undefined ? copyOf(recorded().b, name, '') : createdFrom(join(root, file), name)
    return name === unrecognised ? { ...node, Path: 'own.sh', Args: [], Config: { ...node.Config, Env: [] } } : node
  })
  replay(containers)
  for (const [name, value] of Object.entries({ ...env })) vi.stubEnv(name, value)
  const folder = vi.spyOn(process, 'cwd').mockReturnValue(join(root, cwd))
  mkdirSync(join(root, cwd), { recursive: true })
  onTestFinished(() => {
    folder.mockRestore()
    rmSync(root, { recursive: true })
  })
  return findDeployment(null, {}, async () => null).then(
    ({ name, doubt }) => (doubt ? `guessed ${name}` : name),
    String,
  )
}

const mine = 'mine/compose.yaml'
const other = 'other/compose.yaml'

test.each<[string, Place, string]>([
  ['its folder', { projects: { mine, other } }, 'mine'],
  ['a subfolder', { projects: { mine, other }, cwd: 'mine/a/b' }, 'mine'],
  ['a project with another name', { projects: { named: mine, other } }, 'named'],
  ['a project with another file', { projects: { x: 'x/kafka.yml', other }, cwd: 'x' }, 'x'],
  ['a linked folder', { projects: { link: 'link/compose.yaml', other } }, 'link'],
  ['COMPOSE_PROJECT_NAME', { projects: { mine, other }, env: { COMPOSE_PROJECT_NAME: 'other' } }, 'other'],
  ['COMPOSE_FILE', { projects: { mine, other }, env: { COMPOSE_FILE: `../${other}:more.yaml` } }, 'other'],
  ['.env', { projects: { a: mine, b: mine }, files: { 'mine/.env': 'COMPOSE_PROJECT_NAME=b' }, cwd: 'mine/a' }, 'b'],
  ['no project', { projects: { other }, cwd: 'x' }, 'guessed other'],
  ['the only container outside a project', { projects: {}, plain: ['k'], cwd: 'x' }, 'k'],
  [
    'that one beside a project without Kafka',
    { projects: { other }, plain: ['k'], unrecognised: 'other', cwd: 'x' },
    'k',
  ],
  [
    'that one beside another container',
    { projects: {}, plain: ['k', 'own'], unrecognised: 'own', cwd: 'x' },
    'guessed k',
  ],
  ['another checkout', { projects: { mine: `old/${mine}`, other } }, 'guessed mine'],
  ['the name in the file', { projects: { other }, files: { [mine]: 'name: other' } }, 'guessed other'],
  ['a second project of the folder', { projects: { ci: 'mine/ci.yaml' } }, 'guessed ci'],
  ['a folder below one with another file', { projects: { top: 'kafka.yml' }, cwd: 'x' }, 'guessed top'],
])('--docker goes by %s', async (_, place, choice) => {
  expect(await choiceIn(place)).toBe(choice)
})

test.each<[string, Place]>([
  ['was removed', { projects: { other } }],
  ['was removed, in a subfolder', { projects: { other }, cwd: 'mine/a' }],
  ['lies inside the other', { projects: { other: 'compose.yaml' }, files: { 'compose.yaml': '' } }],
  ['has an older file name', { projects: { other }, files: { 'x/docker-compose.yml': '' }, cwd: 'x' }],
  ['is not recognised', { projects: { x: 'x/kafka.yml', other }, cwd: 'x', unrecognised: 'x' }],
  ['is that of COMPOSE_PROJECT_NAME', { projects: { other: mine }, env: { COMPOSE_PROJECT_NAME: 'gone' } }],
  ['is that of COMPOSE_FILE', { projects: { other }, cwd: 'other', env: { COMPOSE_FILE: `../${mine}` } }],
])('no other project stands in for one that %s', async (_, place) => {
  expect(await choiceIn(place)).toMatch(/has no container.*docker compose create.*give --docker other\.$/)
})

test('a container outside every project does not stand in for a project that was removed', async () => {
  expect(await choiceIn({ projects: {}, plain: ['k'] })).toMatch(/has no container.*give --docker k\.$/)
})

test.each([
  [undefined, 'site'],
  ['unix://given', undefined],
])('with DOCKER_HOST %s, later commands get the context %s', async (host, context) => {
  replay([recorded().b], { context: 'unix://stub|site\n' })
  vi.stubEnv('DOCKER_HOST', host).stubEnv('DOCKER_CONTEXT', undefined)
  await findDeployment('stand-in', {}, async () => null)
  expect(process.env.DOCKER_CONTEXT).toBe(context)
})
