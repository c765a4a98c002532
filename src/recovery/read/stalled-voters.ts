import { join } from 'node:path'
import { readServerLogEnd } from '../../disks/inspection/read-server-log.js'
import { electionComplaintIn } from '../../disks/inspection/repeated-error.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import type { Disks } from '../../hosts/disks.js'
import { nullIfUnreadable, unusable } from '../../hosts/files.js'
import { type ControllerOnHost, hasMajorityRunning, isRunning, type NodeOnHost } from '../../kafka/cluster/nodes.js'
import type { NodesRead } from '../../kafka/cluster/with-controllers/from-hosts.js'

/**
 * Adds what the voters log about failing to elect a leader. A running majority does not prove a quorum, but a growing
 * metadata log does. The logs of stopped voters are read too, since their next start would fail in the same way.
 */
export async function withStalledVoters(
  read: NodesRead,
  disksOf: (node: number) => Disks | undefined,
): Promise<NodesRead> {
  const { nodes, appendingVoters } = read
  const voters = nodes.flatMap((node) => {
    const disks = node.isVoter && node.problem === null ? disksOf(node.id) : undefined
    return disks === undefined ? [] : { node, disks }
  })
  const complaints = await Promise.all(
    voters.map(({ node, disks }) => complaintOf(node, disks).catch(nullIfUnreadable)),
  )
  const settings = await Promise.all(voters.map(({ node, disks }) => disks.settingsOf(node.id)))
  // An idle quorum appends no-op records, unless they are switched off or the cluster is simulated.
  const appendsWhenIdle = settings.every(({ values }) => values.get('metadata.max.idle.interval.ms')?.trim() !== '0')
  const hasMajority = hasMajorityRunning(nodes)
  const isStalled =
    hasMajority && (appendsWhenIdle || complaints.some(Boolean)) && (await appendingVoters?.())?.length === 0
  if (hasMajority && !isStalled) return read
  const explained = (node: NodeOnHost): NodeOnHost => {
    const complaint = complaints[voters.findIndex((voter) => voter.node === node)]
    if (complaint === undefined || node.controller === undefined) return node
    const controller = { ...node.controller, ...(complaint && { complaint }), ...(isStalled && { isStalled }) }
    return { ...node, controller }
  }
  return { ...read, nodes: nodes.map(explained) }
}

/** Reads a voter's recurring election error. If it is stopped, a log older than its settings or metadata is ignored. */
async function complaintOf(node: NodeOnHost, disks: Disks): Promise<ControllerOnHost['complaint'] | null> {
  const [layout, { file }] = [await disks.layoutOf(node.id), await disks.settingsOf(node.id)]
  if (!isRunning(node)) {
    const paths = [
      layout.logCommand === null ? layout.serverLog : null,
      file,
      join(node.metadataDir ?? '', METADATA_FOLDER),
    ]
    const [log, ...inputs] = await Promise.all(
      paths.map((path) => (path === null ? null : disks.stat(path).catch(unusable))),
    )
    if (log == null || inputs.some((input) => input === null || input.modifiedAt > log.modifiedAt)) return null
  }
  const log = await readServerLogEnd(disks, layout)
  return Buffer.isBuffer(log) ? electionComplaintIn(String(log)) : null
}
