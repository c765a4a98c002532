import type { Disks } from '../../hosts/disks.js'
import { listOf } from '../../hosts/layout.js'
import { pathWord } from '../../hosts/shell.js'

/**
 * Reads from the server log which log.dirs the node had at each successful start as a broker, oldest first. Kafka logs
 * its settings, with overrides, at each start. @throws InputFileError
 */
export async function loggedLogDirs(disks: Disks, broker: number): Promise<string[][]> {
  const { serverLog } = await disks.layoutOf(broker)
  if (serverLog === null) return []
  const script = `show_logged_starts ${pathWord(serverLog)}`
  const { output } = await disks.shellOf(broker).run(script, { uses: 'hosts/scripts/node.sh' })
  return [...String(output).matchAll(/log\.dirs = \[?(\/.*?)\]?\n.*process\.roles = (.*)\n.*Kafka Server started/g)]
    .filter(([, , roles]) => roles !== '[controller]')
    .map(([, dirs]) => listOf(dirs))
}
