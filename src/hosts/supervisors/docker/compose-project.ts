import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { basename, delimiter, dirname, join, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { decodeText } from '../../../lib/text/decode.js'
import type { Container } from './container.js'
import { PROJECT_LABEL } from './own-containers.js'

/** The files that Compose looks for in a folder, and then in each folder above it. */
const DEFAULT_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']

/** The Compose project that the operator works in. It may have no container. */
export interface ComposeProject {
  /** The subject of a sentence about it. */
  readonly title: string
  /** The containers that certainly belong to the project. */
  readonly own: readonly Container[]
  /** The containers that share only the project's name or folder, such as those of another checkout. */
  readonly similar: readonly Container[]
}

export const projectOf = ({ labels }: Container): string => labels[PROJECT_LABEL] ?? ''

/**
 * Finds the project of a folder in Compose's order: by COMPOSE_PROJECT_NAME, by COMPOSE_FILE, or by the nearest Compose
 * file. Returns null outside every project.
 *
 * The files decide where the search ends, because containers can be missing. Example: after "docker compose down" in
 * /srv/test, the nearest containers are those of the project in /srv, which the operator does not mean.
 */
export function composeProjectAt(folder: string, all: readonly Container[]): ComposeProject | null {
  const createdIn = (dir: string) => all.filter((one) => homeOf(one) === dir)
  const home = foldersFrom(folder).find((dir) => defaultFilesIn(dir).length + createdIn(dir).length > 0)
  const variables = { ...variablesIn(home ?? folder), ...variablesIn(folder), ...process.env }
  const { COMPOSE_PROJECT_NAME: name, COMPOSE_FILE: list, COMPOSE_PATH_SEPARATOR: separator } = variables
  if (name) {
    const own = all.filter((one) => projectOf(one) === normalized(name))
    return { title: `The Compose project ${name} of COMPOSE_PROJECT_NAME`, own, similar: [] }
  }
  const listed = list?.split(separator || delimiter)[0]
  const given = listed && [folder, home ?? folder].map((dir) => resolve(dir, listed))
  const file = given ? (given.find(existsSync) ?? given[0]) : home && defaultFilesIn(home)[0]
  if (file) {
    const [nearby, expected] = [createdIn(realPath(dirname(file))), projectNameOf(file)]
    const isNamesake = (one: Container): boolean => projectOf(one) === expected
    const isFromFile = (one: Container): boolean => filesOf(one).includes(realPath(file))
    return {
      title: `The Compose project of ${file}`,
      own: nearby.filter((one) => isNamesake(one) || isFromFile(one)),
      similar: all.filter((one) => nearby.includes(one) || isNamesake(one) || isFromFile(one)),
    }
  }
  if (home === undefined) return null
  // The project was created with --file, so a folder below it may be that of another such project.
  const similar = createdIn(home)
  return { title: `The Compose project in ${home}`, own: home === folder ? similar : [], similar }
}

function foldersFrom(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersFrom(dirname(folder))]
}

function defaultFilesIn(folder: string): string[] {
  return DEFAULT_FILES.map((name) => join(folder, name)).filter(existsSync)
}

function homeOf({ labels }: Container): string | null {
  const home = labels[`${PROJECT_LABEL}.working_dir`]
  return home ? realPath(home) : null
}

/** Compose 1 stored these paths relative to the project's folder. */
function filesOf(container: Container): string[] {
  const files = container.labels[`${PROJECT_LABEL}.config_files`]?.split(',') ?? []
  return files.map((file) => realPath(resolve(homeOf(container) ?? '/', file)))
}

/** The variables of a folder's .env file, except those that Compose would have to expand. */
function variablesIn(folder: string): NodeJS.ProcessEnv {
  const entries = Object.entries(parseEnv(textOf(join(folder, '.env'))))
  return Object.fromEntries(entries.filter(([, value]) => !value?.includes('$')))
}

function projectNameOf(file: string): string | null {
  return normalized(/^name:\s*["']?([\w-]+)/m.exec(textOf(file))?.[1] ?? basename(dirname(file))) || null
}

function normalized(name: string): string {
  return name.toLowerCase().replace(/[^\w-]/g, '')
}

/** Empty if the file is missing or unreadable. */
function textOf(file: string): string {
  try {
    return decodeText(readFileSync(file))
  } catch {
    return ''
  }
}

/** Compose stores a path with its symbolic links. That of a remote daemon's project may not exist here. */
function realPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : path
}
