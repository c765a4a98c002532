import type { NodeMark } from '../kafka/cluster/supervision.js'
import { readJavaProperties } from '../kafka/config/java-properties.js'
import { pathOnHost } from '../lib/files/host-path.js'
import { InputFileError } from '../lib/input-file-error.js'
import type { Disks } from './disks.js'
import { readEnd } from './files.js'
import { ROLE_KEYS } from './launches.js'
import { listenersIn, type NodeSettings, ROLES_BLOCK, ROLES_MARK, withOwnRoles } from './layout.js'
import { pathWord } from './shell.js'

/** Describes the change to server.properties, for the preview and the timeline. */
export const ROLE_CHANGE_TEXT = {
  controller:
    "Before the start, this program turns the broker's settings in its server.properties into comments. The step that starts the broker restores them.",
  own: "Before the start, this program restores the broker's settings in its server.properties.",
} as const

/** The mark that `setRoles` has left in a node's settings, if any. */
export function rolesMarksOf({ file, isControllerOnly }: NodeSettings): NodeMark[] {
  if (!isControllerOnly || file === null) return []
  return [{ kind: 'controllerOnly', undo: `Follow the comment at the end of ${pathOnHost(file)}.` }]
}

/**
 * Whether an edit of server.properties can make the node a controller only. It cannot if the command line overrides the
 * file, or if a config provider supplies the whole list of listeners, so that the controller's is not known.
 */
export function canSetRoles({ values, overridden }: NodeSettings): boolean {
  // A config provider may hide the controller's listener, so that it cannot be told apart from the broker's.
  const isProvided = values.get('listeners')?.includes('${') && listenersIn(values, 'listeners', true).length === 0
  return !isProvided && !ROLE_KEYS.some((key) => overridden.includes(key))
}

/**
 * Rewrites server.properties for a controller only. The broker's settings become comments, so that `withOwnRoles` can
 * restore the text exactly.
 */
export function asControllerOnly(text: string, { values }: NodeSettings, metadataDir: string): string {
  const lines = text.split(/(?<=\n|\r(?!\n))/)
  for (let isLeft = true; isLeft;) {
    // The parser lists only the last entry of a repeated key, so this repeats until none is left.
    const { entries } = readJavaProperties(lines.join(''), 'server.properties')
    const found = ROLE_KEYS.flatMap((key) => entries.get(key) ?? [])
    for (const { line, lastLine } of found) {
      for (let at = line - 1; at < Math.min(lastLine, lines.length); at += 1) lines[at] = `${ROLES_MARK}${lines[at]}`
    }
    isLeft = found.length > 0
  }
  const own = {
    'process.roles': 'controller',
    listeners: listenersIn(values, 'listeners', true).join(),
    'advertised.listeners': listenersIn(values, 'advertised.listeners', true).join(),
    // A data directory that has failed, or is not formatted, must not keep the node from voting.
    'log.dirs': pathOnHost(metadataDir),
  }
  const added = Object.entries(own).flatMap(([key, value]) => (value === '' ? [] : `${key}=${propertyText(value)}\n`))
  return `${lines.join('')}${ROLES_BLOCK}${added.join('')}`
}

/**
 * Makes a node start as a controller only, or with its own roles again. The file is replaced in one step, and keeps its
 * owner and mode. @returns whether it was changed. @throws InputFileError in one line, with the file as it was
 */
export async function setRoles(disks: Disks, node: number, roles: 'controller' | 'own'): Promise<boolean> {
  const [settings, { config }] = [await disks.settingsOf(node), await disks.layoutOf(node)]
  if (settings.file === null || (roles === 'own' && !settings.isControllerOnly)) return false
  const file = await disks.realPath(settings.file)
  const text = (await readEnd(disks, file))?.toString('latin1') ?? ''
  const own = withOwnRoles(text)
  const wanted = roles === 'own' ? own : asControllerOnly(own, settings, config?.metadataDir ?? '')
  if (wanted === text) return false
  const [shell, draft] = [disks.writerOf(node), `${pathOnHost(file)}.kafka-recovery`]
  const change = async (step: 'begin_replacement' | 'finish_replacement'): Promise<void> => {
    const script = `${step} ${pathWord(file)} ${pathWord(draft)}`
    const { status, output } = await shell.run(script, { uses: 'hosts/scripts/replace-file.sh' })
    if (status === 0) return
    const why = String(output).trim().split('\n').at(-1) || 'its owner would change'
    throw new InputFileError(`${file}: cannot be replaced (${why}); change the roles of node ${node} by hand`)
  }
  await change('begin_replacement')
  await shell.append(draft, Buffer.from(wanted, 'latin1'))
  await change('finish_replacement')
  return true
}

/** A value as a properties file spells it. */
export function propertyText(value: string): string {
  return value.replace(/[^ -[\]-~]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
