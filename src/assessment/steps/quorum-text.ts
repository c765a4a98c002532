import { faultText } from '../../incident/state/start-faults.js'
import {
  addressesOf,
  isQuorumInSettings,
  isRunning,
  isStalled,
  isUnread,
  majorityOf,
  type NodeOnHost,
  runningControllersOf,
  strandedBesideQuorum,
  unusableLongerCopies,
} from '../../kafka/cluster/nodes.js'
import { isDynamic, type VoterChange } from '../../kafka/cluster/voter-set.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import { hostPath, pathOnHost } from '../../lib/files/host-path.js'
import { asSentence, brokerList, capitalized, count } from '../../lib/text/wording.js'
import type { Action, QuorumRebuild, Step } from './step.js'

type Words = Pick<Step, 'title' | 'reason'>
type Restore = Action & { readonly kind: 'restoreQuorum' }

const REBUILD_OFFER =
  ' To rebuild the quorum, recover needs a --host-prefix that reaches a controller, and each broker or its --metadata-copy.'

/** Returns "node 1 as a controller only" or "nodes 1, 2 as controllers only". */
export function asControllersOnlyText(ids: readonly number[]): string {
  return ids.length === 1 ? `node ${ids.join()} as a controller only` : `nodes ${ids.join(', ')} as controllers only`
}

export function quorumStepTitleAndReason({
  problem,
  controllerOnly,
  others,
  survivors,
  start,
  held,
  lost,
  isZookeeper,
}: Restore): Words {
  const keep =
    survivors.length === 0 ? '' : ` Do not restart ${brokerList(survivors)}: no broker starts without a quorum.`
  if (start !== undefined) return startWords(start)
  if (held !== undefined) {
    const { title, reason } = blockedQuorumRestoreWords(held, lost)
    return { title, reason: reason + keep }
  }
  if (lost !== undefined)
    return {
      title: `Replace node ${lost[0]}, because the voters that are left are no majority.`,
      reason: `${replacementText(lost, [])} Start only the nodes that they name, because empty voters could elect each other and erase the metadata. Changes of the metadata that only the lost voters had are gone.${keep}${REBUILD_OFFER}`,
    }
  if (isZookeeper && controllerOnly.length === 0)
    return {
      title:
        'Start a majority of the ZooKeeper servers. If they run, check that they do not hang, and that the brokers reach them.',
      reason: `${asSentence(problem)}${keep}`,
    }
  if (controllerOnly.length === 0) {
    const first = problem === '' ? 'Start a majority of the controllers.' : asSentence(problem)
    // Brokers find a static quorum at new addresses only after a restart, which is the exception to `keep`.
    const unlessMoved = survivors.length === 0 ? '' : ' If the controllers have new addresses, see docs/quorum.md.'
    return {
      title: 'Bring the controller quorum back.',
      reason: `${first} Format no disk, and start a node that is also a broker as a controller only (docs/blackout.md).${keep}${unlessMoved} If a controller is lost, run "declare --broker ID --disks gone".${REBUILD_OFFER}`,
    }
  }
  const instead = others.length === 0 ? '' : ` Node ${others.join(' or ')} would do as well.`
  return {
    title: `Start ${asControllersOnlyText(controllerOnly)}, to bring the quorum back.`,
    reason: `Without a quorum the metadata is stale, and a start with the broker role could wipe records.${instead}${keep}`,
  }
}

/** How one of the lost voters gets a successor. One whose old disk was read comes first, because it can keep its log. */
function replacementText(lost: readonly number[], nodes: readonly NodeOnHost[]): string {
  const read = nodes.find((node) => lost.includes(node.id) && node.log?.isDamaged === false)
  const id = read?.id ?? lost[0]
  const copy = read === undefined ? '' : ` Copy ${read.metadataDir} into its metadata directory.`
  return `Set up a machine with the node.id, address and settings of node ${id}, and do not start it yet.${copy} Then run "declare --broker ${id} --disks ${read === undefined ? 'emptied' : 'intact'}", and the steps go on.`
}

/** What to do about controllers that are merely stopped or out of reach. A majority of the original disks has all metadata. */
export function unseenControllersText(areDedicated: boolean): string {
  const start = areDedicated ? 'If most controllers have their original disks, you can start those yourself. ' : ''
  return `${start}If the controllers run, name them with --bootstrap-controller.`
}

const REBUILD_CAUSES: Readonly<Record<QuorumRebuild['cause'], string>> = {
  lostVoters: 'Too few voters have their metadata log to form a majority.',
  betterCopy: 'No voter has the latest metadata.',
  moved: 'The voters have new addresses, and the metadata log still names the former ones.',
}

/** Why a node has to stop before a rebuild. Voters with new addresses may all be running, so that cause is spelled out. */
export function stopForRebuildText(cause: QuorumRebuild['cause'], nodes: readonly NodeOnHost[]): string {
  const reason =
    'The quorum has to be rebuilt, which changes the metadata log of this node. If it is a broker too, the partitions that it leads are offline until the quorum is back.'
  return cause === 'moved' ? `${stallText(nodes)} ${reason}` : reason
}

export function rebuildWords(target: number, rebuild: QuorumRebuild): Words {
  const { cause, source, isDynamic: isAlone, cleared, formatted } = rebuild
  const { epoch, offset } = source.end
  const reasons = [
    REBUILD_CAUSES[cause],
    `All copies are saved, and node ${target} ${source.id === target ? 'keeps its own, which is the best' : `gets the copy of node ${source.id}`} (epoch ${count(epoch)}, offset ${count(offset)}).`,
    isAlone && `Node ${target} becomes the only voter, and later steps add the others.`,
    cleared.length > 0 && `The copy of ${brokerList(cleared, 'node')} is moved out.`,
    formatted.length > 0 && `The blank disks of ${brokerList(formatted, 'node')} are formatted.`,
    ...bootstrapAdvice(rebuild),
  ]
  const from = source.id === target ? '' : `, from the copy of node ${source.id}`
  return { title: `Rebuild the quorum on node ${target}${from}.`, reason: reasons.filter(Boolean).join(' ') }
}

/** What the operator has to do if the brokers would not find the rebuilt quorum. */
export function bootstrapAdvice({ unknownAddress }: QuorumRebuild): string[] {
  if (unknownAddress === undefined) return []
  return [
    `The other nodes find the quorum only if their controller.quorum.bootstrap.servers has ${unknownAddress}. Add it to the settings of each node.`,
  ]
}

/** What the voters that a rebuild cannot reach may cost, and how to keep them out. Null if it reaches all. */
export function formerVotersText({ unreached }: QuorumRebuild): string | null {
  if (unreached.length === 0) return null
  return `Changes that only ${brokerList(unreached, 'node')} had are lost. If such a disk returns, move its __cluster_metadata-0 out before Kafka starts on it, because former voters can form a second quorum.`
}

/** What the damaged copies of the metadata log may cost. Null if there is none. */
export function damagedCopiesText(nodes: readonly NodeOnHost[] = []): string | null {
  const damaged = nodes.flatMap(({ id, log }) => (log?.isDamaged ? id : []))
  if (damaged.length === 0) return null
  return `The copy of ${brokerList(damaged, 'node')} is damaged, and the newest changes may lie behind the damage.`
}

export function addVoterWords(id: number, change: VoterChange | null): Words {
  const title = `Add node ${id} to the voters.`
  if (change === null) return { title, reason: 'It can vote again once it has copied the metadata.' }
  const { directoryId, listeners, replaces } = change
  const where = `directory ${directoryId} at ${listeners.map(formatAddress).join(', ')}`
  if (replaces === null) return { title, reason: `It has the metadata again, and joins with ${where}.` }
  return {
    title: `Replace voter ${id} in the voter set.`,
    reason: `The quorum knows it by directory ${replaces}, so its vote from a new disk does not count. This step removes that entry, and adds ${where}.`,
  }
}

/** What the hosts show of why the voters elect no leader, or why the brokers do not find it, in sentences. Empty if they show nothing. */
export function stallText(nodes: readonly NodeOnHost[] = []): string {
  const moved = nodes.flatMap(({ id, controller: { listener = null, movedFrom } = {} }) =>
    listener === null || movedFrom === undefined
      ? []
      : `Node ${id} listens at ${formatAddress(listener)}, but the metadata log names ${formatAddress(movedFrom)}.`,
  )
  const complaints = nodes.flatMap(({ id, controller }) =>
    controller?.complaint ? { id, ...controller.complaint } : [],
  )
  const first = complaints.find(({ isError }) => isError) ?? complaints[0]
  return [
    ...(isStalled(nodes) ? ['A majority of the voters runs, and has elected no leader so far.'] : []),
    ...moved,
    ...strandedText(nodes),
    ...(first === undefined ? [] : [`The log of node ${first.id} repeats: ${first.quote}.`]),
  ].join(' ')
}

function strandedText(nodes: readonly NodeOnHost[]): string[] {
  const brokers = strandedBesideQuorum(nodes).map(({ id }) => id)
  const addresses = runningControllersOf(nodes).flatMap((controller) => addressesOf(controller).slice(0, 1))
  if (brokers.length === 0 || addresses.length === 0) return []
  const advice = isDynamic(nodes.flatMap(({ entry }) => entry ?? []))
    ? `Add ${addresses.join(', ')} to controller.quorum.bootstrap.servers`
    : `Put the new addresses, such as ${addresses[0]}, into controller.quorum.voters`
  return [
    `${capitalized(brokerList(brokers))} ${brokers.length === 1 ? 'knows' : 'know'} only former addresses of the controllers.`,
    ...(isQuorumInSettings(nodes) ? [] : [`${advice} in the settings of each node.`]),
  ]
}

function startWords({ node, stops }: NonNullable<Restore['start']>): Words {
  if ('joinsQuorum' in node)
    return {
      title: `Start controller ${node.id}.`,
      reason: `The quorum works without it, but tolerates one failure fewer until it votes again. If it will not return, run "declare --broker ${node.id} --disks gone".`,
    }
  const { id, isBroker, isCurrent, log } = node
  const what = isBroker ? asControllersOnlyText([id]) : `controller ${id}`
  const reasons = [
    isCurrent
      ? 'No other voter has newer metadata than this node.'
      : `Its metadata log is ${log === null ? 'empty' : 'behind'}, so it will copy the best log from a voter that is already running.`,
    isBroker &&
      'If this node started as a broker too, it could become leader although another broker has more records.',
    stops.length > 0 &&
      `${capitalized(brokerList(stops))} would start as soon as a quorum runs, and could then lead with a short log.`,
  ]
  return {
    title: stops.length === 0 ? `Start ${what}.` : `Stop ${brokerList(stops)}, and start ${what}.`,
    reason: reasons.filter(Boolean).join(' '),
  }
}

function blockedQuorumRestoreWords(
  { obstacle, nodes, faults }: NonNullable<Restore['held']>,
  lost: Restore['lost'],
): Words {
  const replacement = lost && replacementText(lost, nodes)
  const voters = nodes.filter(({ isVoter }) => isVoter)
  const names = (some: readonly NodeOnHost[]): string =>
    brokerList(
      some.map(({ id }) => id),
      'node',
    )
  const problems = voters.flatMap(({ id, problem, log }) => {
    if (problem !== null) return `Node ${id}: ${problem}.`
    return log?.isDamaged === true ? `The metadata log of node ${id} is damaged.` : []
  })
  const dirs = nodes.flatMap(({ id, isBroker }) => (isBroker ? `--log-dir ${hostPath(id)}` : []))
  const save = `If the metadata is lost for good, start no node. Save the disks with "salvage take ${dirs.join(' ')} --output FOLDER" and the same options as here, and replay them into a new cluster.`
  const unread = nodes.filter(isUnread)
  switch (obstacle) {
    case 'metadataLost':
      return {
        title: 'Restore the metadata, or save the disks for a new cluster.',
        reason: `No voter has a whole metadata log. A new quorum would know no topic, and each broker would set its logs aside or delete them. ${[...problems, 'If you have a backup of __cluster_metadata-0, put it back on a voter.', save].join(' ')}`,
      }
    case 'betterCopy': {
      const best = nodes.find(({ standing }) => standing === 'best')
      return {
        title: 'Provide controllers on which the quorum can be rebuilt.',
        reason: `Node ${best?.id} has the best copy of the metadata log, in ${pathOnHost(best?.metadataDir ?? '')}. ${[...problems, replacement ?? 'Set up a controller in the place of each lost one, do not start it, and run this again.', save].join(' ')}`,
      }
    }
    case 'unreadVoter':
      if (!unread.some(({ isVoter }) => isVoter))
        return {
          title: `Make the metadata log of ${brokerList(unread.map(({ id }) => id))} readable.`,
          reason: `The quorum has to be rebuilt from the best copy, which may be a broker's. ${unread.map(({ id, problem }) => `Broker ${id}: ${problem}.`).join(' ')} If no host prefix reaches a broker, copy its meta.properties and __cluster_metadata-0 to a folder here, and add "--metadata-copy FOLDER".`,
        }
      return {
        title: `Make the disk of ${names(unread.filter(({ isVoter }) => isVoter))} readable.`,
        reason: `It may have the only copy of the latest metadata, because the voters with an intact log are not a majority. ${problems.join(' ')} If the disk of such a node is lost, run "declare --broker ID --disks gone". If you have a copy of its metadata directory, add "--metadata-copy FOLDER", and declare it readable. ${unseenControllersText(voters.every(({ isBroker }) => !isBroker))}`,
      }
    case 'missingDirectory': {
      const missing = nodes.flatMap(({ id, missingDirs = [] }) =>
        missingDirs.map((dir) => `${pathOnHost(dir)} on node ${id} does not exist.`),
      )
      return {
        title: `Provide the missing directories of ${names(nodes)}.`,
        reason: `The quorum has to be rebuilt. ${missing.join(' ')} Mount its volume, or create it with Kafka's user as its owner.`,
      }
    }
    case 'staleMajority':
      return {
        title: `Stop ${names(voters.filter(isRunning))} now.`,
        reason: `They are a majority without the best metadata log, which ${names(voters.filter(({ isCurrent }) => isCurrent))} has. Do not start that node until they have stopped, because it would truncate its log to match theirs.`,
      }
    case 'noElection':
      return {
        title: 'Fix what keeps the voters from electing a leader.',
        reason: `${stallText(nodes)} Most voters log such an error, so neither other roles nor a broker's start can help. Correct their settings, stop those that run, and run this again. If you have fixed the cause elsewhere, skip this step.`,
      }
    case 'forked': {
      const best = nodes.filter(({ standing }) => standing === 'best')
      const parted = nodes.flatMap(({ id, partsAt, standing, log }) => {
        const unparted = log?.isDamaged ? 'cannot be compared with it' : 'has other voters'
        const how = partsAt === undefined ? unparted : `parts from it at offset ${count(partsAt)}`
        if (standing === 'fork') return `The copy of node ${id} ${how}, and may have topics that it lacks.`
        return partsAt === undefined ? [] : `The copy of node ${id} ${how}.`
      })
      const damaged = nodes.filter(({ standing, log }) => standing === 'fork' && log?.isDamaged)
      const repair =
        damaged.length === 0
          ? ''
          : ` The copy of ${names(damaged)} is damaged, so to keep that history, put a backup of it in its place. ${save}`
      const longer = unusableLongerCopies(nodes).map(
        ({ id, log }) =>
          `The copy of node ${id} goes beyond it, to offset ${count(log?.offset ?? 0)}, but ${log?.isDamaged ? 'is damaged' : 'has no meta.properties beside it'}. To keep those changes, repair it.`,
      )
      return {
        title: 'Choose which history of the metadata to keep.',
        reason: `The best copy of the metadata log is that of ${names(best)}. ${[...parted, ...longer].join(' ')} Start no node. On each node whose history you give up, stop Kafka, move __cluster_metadata-0 out of the log directories, and keep it. Then run this again.${repair}`,
      }
    }
    case 'tooFewVoters':
      return {
        title: 'Repair a voter, so that a majority with the best metadata log can run.',
        reason: [
          `A quorum needs ${majorityOf(nodes)} of the ${voters.length} voters.`,
          ...problems,
          ...faults.map(faultText),
          ...(replacement === undefined ? startsByHandText(nodes) : [replacement]),
          save,
        ].join(' '),
      }
  }
}

/** The order in which the replacements of a static quorum cannot outvote the best log, if no step can start them. */
function startsByHandText(nodes: readonly NodeOnHost[]): string[] {
  const best = nodes.find(({ isVoter, standing }) => isVoter && standing === 'best')
  if (best === undefined || !nodes.some(isUnread) || isDynamic(nodes.flatMap(({ entry }) => entry ?? []))) return []
  return [
    `If no host prefix reaches the replacements, start node ${best.id} yourself, and then ${majorityOf(nodes) - 1} of them, formatted with this cluster's id. Start the others only once the quorum works.`,
  ]
}
