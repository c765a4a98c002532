import { record } from '../../incident/incident-stores.js'
import type { Endpoint } from '../../kafka/config/endpoint.js'
import { UNNAMED_NODE } from '../../salvage/files/hosts.js'
import { readMetadataLog } from '../../salvage/inspection/metadata-log.js'
import { roleOf } from '../../salvage/inspection/node.js'
import { isInUse } from '../../salvage/log-dir/broker-lock.js'
import { metaIn } from '../../salvage/log-dir/mounted-log-dir.js'
import type { RecordPorts } from './read-assessment.js'

/**
 * Opens an incident for a cluster that has never answered, from the disks behind its one address. With other voters,
 * the order of the starts would matter, and only the controllers know it.
 * @returns its cluster id. Null: the node runs, is not the only voter, or its disks do not name it.
 * @throws InputFileError in one line if the host cannot be read
 */
export async function recordOnlyNode(ports: RecordPorts, { host, port }: Endpoint, at: Date): Promise<string | null> {
  const { hosts, servers } = ports
  if (hosts?.settings == null || JSON.stringify(hosts.settings).includes('{broker}')) return null
  const disks = hosts.disks(() => host)
  const { logDirs, config } = await disks.layoutOf(UNNAMED_NODE)
  if (config?.isController !== true || (await Promise.all(logDirs.map((dir) => isInUse(disks, dir)))).includes(true))
    return null
  const meta = (await Promise.all(logDirs.map((dir) => metaIn(disks, dir)))).find((found) => found?.clusterId != null)
  if (meta?.clusterId == null) return null
  const { voters } = await readMetadataLog(disks, config.metadataDir ?? logDirs[0] ?? '', (config.voters ?? 1) > 1)
  if (roleOf(meta.broker, config, voters, null) !== 'onlyVoter') return null
  const broker = { id: meta.broker, host, port, rack: null, state: 'down', error: null } as const
  await record(ports, meta.clusterId, { type: 'nodeFound', broker, servers, at })
  return meta.clusterId
}
