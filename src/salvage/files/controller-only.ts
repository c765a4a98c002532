import { unusable } from './files.js'
import type { NodeSettings } from './layout.js'
import { pathWord, type Shell } from './shell.js'

/**
 * Whether the node is set up as a controller only, and the lock's holder has no segment open but of the metadata log.
 * The combined process may still be shutting down after the file was edited. False if no holder is seen.
 */
export async function isControllerLock(shell: Shell, settings: Promise<NodeSettings>, lock: string): Promise<boolean> {
  if ((await settings.catch(unusable))?.values.get('process.roles')?.trim() !== 'controller') return false
  const holders = `for f in /proc/[0-9]*/fd/*; do [ ! $f -ef ${pathWord(lock)} ] || ls -l \${f%/*}; done`
  const open = String((await shell.run(holders)).output)
  return open.includes('/.lock') && !/(?<!\/__cluster_metadata-0)\/\d{20}\.log/.test(open)
}
