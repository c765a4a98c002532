import type { DiskAnswer } from '../../incident/detectors/declarations.js'
import { canDestroyRecords, faultCausesText, faultText, isRemediable } from '../../incident/start-faults.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { LONGEST_PAUSE_MS, restartsText } from '../../kafka/cluster/supervised-node.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { offsetRangesText } from '../../kafka/replication/ranges-text.js'
import { brokerList, capitalized, count, counted, offsetsText } from '../../lib/text/wording.js'
import type { Blocker } from './check-start.js'
import { type HarmKind, isCheaper, worstHarmOf, ZERO_COST } from './cost.js'
import { asControllersOnlyText, quorumStepTitleAndReason } from './quorum-text.js'
import {
  type Action,
  type DiskStateQuestion,
  KILL_AFTER_SECONDS,
  type LogDirChangedSinceLastRun,
  type ProposedStep,
  type Step,
  startsOnEmptiedDisk,
} from './step.js'
import { leftOutWords, strayWords } from './stray-text.js'

type Words = Pick<Step, 'title' | 'reason'>
type ActionOf<Kind extends Action['kind']> = Action & { readonly kind: Kind }

const BEST = 'the best replica'
const REMEDY_OFFER = "With --host-prefix 'ssh {host}', or --host-prefix env on that host, recover offers to do this."

/** Names one or two partitions, and counts more: "ledger-0", "ledger-0 and orders-1", "12 partitions". */
export function partitionsText(partitions: readonly TopicPartition[]): string {
  const isFew = partitions.length === 1 || partitions.length === 2
  return isFew ? partitions.map(partitionName).join(' and ') : counted(partitions.length, 'partition')
}

function topicsText(topics: readonly string[]): string {
  return topics.length === 1 ? `topic ${topics.join()}` : counted(topics.length, 'topic')
}

/** The words that the operator sees for a step: a title in the imperative, and the reason for it. */
export function stepTitleAndReason({ action, partitions }: ProposedStep, state: Step['state'] = 'ready'): Words {
  const names = partitionsText(partitions)
  switch (action.kind) {
    case 'restoreQuorum':
      return quorumStepTitleAndReason(action)
    case 'fixRecord':
      return { title: 'Fix the incident state.', reason: sentence(action.problem) }
    case 'chooseLeader':
      return { title: `Remove what blocks the election of ${names}.`, reason: sentence(action.problem) }
    case 'returnLogs':
      return strayWords(action, names)
    case 'restoreAssignments':
      return {
        title: 'Restore the assignments of an interrupted election.',
        reason: 'No other election can begin until they are restored.',
      }
    case 'acknowledgeWiped':
      return {
        title: `Hard-link any *.log.deleted files of ${names} on the followers, then acknowledge the wipe.`,
        reason: 'An empty log became leader, and Kafka deletes the truncated segments after 60 s by default.',
      }
    case 'disableUnclean':
      return {
        title: `Switch unclean leader election off for ${topicsText(action.topics)}.`,
        reason: action.isKnownOn
          ? 'With unclean election on, Kafka can elect any replica at any moment, and the other replicas then delete the records that it lacks.'
          : 'The setting cannot be read (--bootstrap-controller shows its default). If it is on, starting any broker can elect a stale replica.',
      }
    case 'restoreUnclean':
      return {
        title: `Restore the unclean election setting of ${topicsText(action.settings.map(({ topic }) => topic))}.`,
        reason: 'Unclean election was switched off only for this recovery.',
      }
    case 'declare':
      return declareWords(action, partitions)
    case 'stop':
      return withNodeWords(action, stopWords(action, names))
    case 'start':
      return withNodeWords(action, startWords(action, state))
    case 'remedy':
      return remedyWords(action)
    case 'fix':
      return {
        title: action.faults.some(canDestroyRecords)
          ? `Keep the records that a start of broker ${action.broker} can destroy.`
          : `Fix by hand what may keep broker ${action.broker} from serving its logs.`,
        reason: action.faults
          .map(faultText)
          .concat(action.lacksHostAccess && action.faults.some(isRemediable) ? REMEDY_OFFER : [])
          .join(' '),
      }
    case 'inspect':
      if (action.look !== undefined) {
        return {
          title: `Look at ${action.look.logDir ?? 'the disks'} on the host of broker ${action.broker}.`,
          reason: 'This shows whether the data is still there, and whether Kafka will start.',
        }
      }
      return {
        title: `Read the logs on the ${action.mounts.length === 0 ? 'host' : 'disk'} of broker ${action.broker}.`,
        reason: 'They show which records only this disk holds.',
      }
    case 'save':
      return saveWords(action, names)
    case 'giveUp':
      return {
        title: `Give up what only the disk of broker ${action.broker} holds${partitions.length === 0 ? '' : ` of ${names}`}.`,
        reason:
          'These logs cannot be read from here. To keep them, give their path with declare --log-dir before the broker starts.',
      }
    case 'copy':
      return {
        title: `Copy ${names} from the disk of broker ${action.from.broker} to broker ${action.broker}.`,
        reason: `Broker ${action.broker} gains ${counted(action.offsets, 'offset')}. The records keep their original offsets, order and transactions.`,
      }
    case 'elect': {
      const [only, ...others] = new Set(action.leaders.map(({ leader }) => leader))
      const leader = only == null || others.length > 0 ? BEST : `broker ${only}`
      return electWords(action, leader, names)
    }
    case 'recreate':
      return {
        title: `Bring ${names} back EMPTY on running brokers.`,
        reason: [
          'No broker with a replica will return, so the offsets start again at 0.',
          ...leftOutWords(action.strays),
        ].join(' '),
      }
    case 'reassign':
      return {
        title: `Move ${names} off the brokers that will not return.`,
        reason: 'Too few replicas are left for min ISR, so writes with acks=all fail.',
      }
    case 'moveLeader':
      return {
        title: `Move the leadership of ${names} to a whole replica.`,
        reason: `${action.problem} The new leader is in sync, so no committed record is truncated.`,
      }
    case 'cancelMoves':
      return {
        title: `Cancel the reassignment of ${names}.`,
        reason: 'It adds a broker that will not return, so it can never end. The original replicas stay.',
      }
    case 'wait':
      return waitWords(action, names)
    case 'rewind':
      return {
        title: `Move ${counted(new Set(action.moves.map(({ from }) => from.group)).size, 'consumer group')} back in ${names}.`,
        reason: 'A group that had committed beyond a truncation can skip the records that now have those offsets.',
      }
    case 'produce':
      return {
        title: `Replay the saved records ${action.offsets === 0 ? 'that were truncated' : `of ${names}`}.`,
        reason:
          action.offsets === 0
            ? 'The new leaders do not have these records.'
            : `The leaders lack up to ${count(action.offsets)} of the saved records.`,
      }
  }
}

function electWords(action: ActionOf<'elect'>, leader: string, names: string): Words {
  const { leaders, choices = [], choicesProblem } = action
  const followed = choices.filter(({ change }) => change === null)
  const [outdated, ...others] = choices.filter(({ change }) => change !== null)
  const isByHand = followed.length === leaders.length
  const more = others.length === 0 ? '' : ` The same goes for ${counted(others.length, 'more choice')}.`
  const reasons = [
    outdated &&
      `The choice of broker ${outdated.broker} for ${partitionName(outdated)} no longer counts: ${outdated.change}.${more}`,
    choicesProblem && `The choices saved by the console are ignored: ${choicesProblem}.`,
    followed.length > 0 && `The leader of ${partitionsText(followed)} was chosen by hand.`,
    !isByHand && electReason(action),
    !isByHand &&
      (leader === BEST
        ? 'For each partition, the replica with the best remaining log is elected.'
        : `${capitalized(leader)} has the best remaining log.`),
  ]
  const elected = followed.length > 0 && leader === BEST ? `the chosen ${isByHand ? '' : 'or best '}replica` : leader
  return { title: `Elect ${elected} for ${names}.`, reason: reasons.filter(Boolean).join(' ') }
}

function electReason({ alternative, missing }: ActionOf<'elect'>): string {
  const { gone = [], emptied = [], returning = [] } = missing ?? {}
  const causes = [
    gone.length > 0 && `${brokerList(gone)} will not return`,
    emptied.length > 0 &&
      `${brokerList(emptied)} ${emptied.length === 1 ? 'no longer has its original log' : 'no longer have their original logs'}`,
  ].filter(Boolean)
  const cause = capitalized(causes.join(' and '))
  if (returning.length === 0) {
    return cause === ''
      ? 'Every replica is running, but Kafka does not know which one has all committed records.'
      : `${cause}, so waiting will not help.`
  }
  const waiting =
    alternative != null && isCheaper(ZERO_COST, alternative.extra, 'tailMoved')
      ? `If ${brokerList(alternative.brokers.toSorted((a, b) => a - b))} started first, records that this election keeps could be truncated.`
      : `Waiting for ${brokerList(returning)} is not known to preserve more records.`
  return cause === '' ? waiting : `${cause}. ${waiting}`
}

/**
 * A sentence on why the election does not wait for a start. Null if no broker could start first. The amount compares
 * one kind of harm, and leaves out superseded records, so it is no difference of the two totals.
 */
export function electionAlternativeText({ alternative }: ActionOf<'elect'>): string | null {
  if (alternative == null) return null
  const { brokers, extra } = alternative
  const { harm = 'elections', amount = 0 } = worstHarmOf(extra) ?? {}
  const offsets = (kind: string): string => `at least ${counted(Math.ceil(amount), `${kind} offset`)}`
  // The other harms are weights, to which each replica of a partition adds, so they give no number of partitions.
  const costs: Readonly<Record<HarmKind, string | null>> = {
    wiped: 'wipe unsaved logs',
    lost: `lose ${offsets('possibly committed')} for good`,
    replaced: 'make an emptied log the leader',
    passedOver: 'lose committed records for good',
    internalMoved: `truncate ${offsets('possibly committed')} of internal topics`,
    moved: `truncate ${offsets('possibly committed')}`,
    mayMove: 'truncate committed records',
    unflushed: 'lose the newest committed records',
    tailLost: `lose ${offsets('uncommitted')} for good`,
    tailUnread: 'lose uncommitted records',
    tailMoved: `truncate ${offsets('uncommitted')}`,
    remote: null,
    restarts: null,
    elections: null,
  }
  return costs[harm] === null
    ? `Waiting for broker ${brokers[0]} preserves no additional records, and the partitions stay offline until then.`
    : `Do not start broker ${brokers[0]} first: that can ${costs[harm]}, which this election avoids.`
}

function sentence(text: string): string {
  return `${capitalized(text).replace(/\.$/, '')}.`
}

/** Extends the words of a stop or a start with its effect on the quorum, and says if a supervisor undid a stop. */
function withNodeWords(action: ActionOf<'stop' | 'start'>, { title, reason }: Words): Words {
  const { broker, controllerOnly } = action
  const plain = title.replace(/\.$/, '')
  if (action.kind === 'stop') {
    const again =
      action.returns === undefined ? '' : ' The broker came back after its last stop, so a supervisor is restarting it.'
    if (controllerOnly === undefined) return { title, reason: reason + again }
    return {
      title: `${plain}, and start ${asControllersOnlyText(controllerOnly)}.`,
      reason: `${reason}${again} The controller quorum needs this vote.`,
    }
  }
  const own = action.restoreRoles ? `${plain}, by restarting node ${broker} with both roles.` : title
  if (controllerOnly === undefined) return { title: own, reason }
  return {
    title: `Start ${asControllersOnlyText(controllerOnly)}. Then ${own.replace(/^\w/, (first) => first.toLowerCase())}`,
    reason: `${reason} The broker cannot start until a majority of the voters runs.`,
  }
}

export const CONTROLLER_ONLY_INSTRUCTIONS =
  'To run a node as a controller only, back up its settings, set process.roles=controller and keep only the controller listener in listeners and advertised.listeners. If a log directory has failed or is not formatted, list only the metadata directory in log.dirs.'

/**
 * Why the stop and start commands cannot do this step, or null if they can. `setsRoles` is true if this program can change
 * the node's process.roles itself.
 */
export function manualStepReason(action: Action, setsRoles: boolean): string | null {
  if (action.kind === 'stop' && (action.returns ?? 0) > 1) return 'The stop command has not kept the broker down'
  const isOwn =
    action.kind === 'start'
      ? action.restoreRoles === true
      : action.kind === 'restoreQuorum' && action.controllerOnly.length > 0
  const changesRoles = (isOwn && !setsRoles) || (action.kind === 'start' && action.controllerOnly !== undefined)
  return changesRoles ? "This program cannot change the node's process.roles" : null
}

function remedyWords({ broker, faults }: Action & { readonly kind: 'remedy' }): Words {
  const [first] = faults
  if (first?.accept === undefined) {
    return {
      title: `Remedy ${counted(faults.length, 'fault')} on the disks of broker ${broker}.`,
      reason: faultCausesText(faults),
    }
  }
  return {
    title: `Decide on a remedy with a risk for broker ${broker}.`,
    reason: `${faultCausesText(faults)} The remedy: ${first.remedy}`,
  }
}

function declareWords(
  { broker, question, logDir, copy, isEarly, unread = [] }: ActionOf<'declare'>,
  partitions: readonly TopicPartition[],
): Words {
  const names = partitionsText(partitions)
  const decides =
    partitions.length === 0
      ? 'The answer decides whether the broker can start.'
      : `The answer decides how ${names} can be recovered.`
  const offer =
    unread.length === 0 ? '' : ` Add the disk's path to save what a start would truncate of ${partitionsText(unread)}.`
  switch (question) {
    case 'down':
      return { title: `Declare the state of the disks of broker ${broker}.`, reason: decides + offer }
    case 'directory':
      return { title: `Declare the state of ${logDir} on broker ${broker}.`, reason: decides + offer }
    case 'returned':
      return {
        title: `Declare whether broker ${broker} still has its original disks.`,
        reason:
          partitions.length === 0
            ? 'The cluster contradicts the last declaration.'
            : `Its logs of ${names} have no record from before the outage. Either none was written, or a disk was replaced.`,
      }
    case 'copy':
      return {
        title: `Name the log directories of broker ${broker}, to keep the original offsets.`,
        reason: `The best logs of ${names} are on the disk of ${brokerList(copy?.sources ?? [])}. If they are copied to a surviving replica, they need no replay.`,
      }
    case 'mount':
      return {
        title: `Declare where this machine can read the disk of broker ${broker}.`,
        reason: isEarly
          ? `A later step can truncate records${partitions.length === 0 ? '' : ` of ${names}`} that only this disk holds. If it is read now, the steps can be ordered to keep them.`
          : `The disk may hold the only copy of some records${partitions.length === 0 ? '' : ` of ${names}`}.`,
      }
  }
}

function stopWords(
  { broker, cause, endangered, restarts, hang, awaitsQuorum, hasFailedAgain }: ActionOf<'stop'>,
  names: string,
): Words {
  if (hang !== undefined) {
    return {
      title: `Stop broker ${broker}, because it hangs.`,
      reason: `${hang} Its disks can be read, and a new process can start, only once it has stopped. If SIGTERM has not stopped it after ${KILL_AFTER_SECONDS} s, it needs SIGKILL.`,
    }
  }
  if (awaitsQuorum) {
    return {
      title: `Hold node ${broker} down, before it gets a quorum.`,
      reason: `Other nodes are being restarted, and their votes could make broker ${broker} leader before its logs are compared with theirs.`,
    }
  }
  if (cause === 'restarts') {
    const state = restarts === undefined ? `Node ${broker} has not stopped yet.` : restartsText(broker, restarts)
    return {
      title: `Hold node ${broker} down, to end its restarts.`,
      reason: `${state} The node must not start while its disks are read and remedied.`,
    }
  }
  if (cause === 'repair') {
    return {
      title: `Stop broker ${broker} for the repair of its disk.`,
      reason: hasFailedAgain
        ? `The directory has failed since the last start, so a restart alone changes nothing. Once the broker has stopped, find the cause in its log, or with "kafka-recovery inspect --host-prefix env" on its host.`
        : 'Kafka uses a failed directory again only after a restart.',
    }
  }
  if (cause === 'copy') {
    return {
      title: `Stop broker ${broker} for the copy.`,
      reason: `Its logs of ${names} can be replaced only while it is stopped.`,
    }
  }
  const others = brokerList(endangered.brokers)
  if (cause === 'unflushed') {
    return {
      title: `Stop broker ${broker} again: it had been killed, and must wait for ${others}.`,
      reason: `Broker ${broker} was killed, and may have lost its newest records of ${names}. While it runs, Kafka can elect it as ${others} starts, and truncate the only other copy.`,
    }
  }
  const [deletes, their] = endangered.brokers.length === 1 ? ['deletes', 'its'] : ['delete', 'their']
  const amount = endangered.isEmpty && endangered.offsets > 0 ? ` (${offsetsText(endangered.offsets)})` : ''
  const loss = endangered.isEmpty ? `${deletes} ${their} records${amount}` : `${deletes} the records that it lacks`
  const log = endangered.isEmpty ? 'an emptied' : 'a shorter'
  return {
    title: `Stop broker ${broker}.`,
    reason:
      cause === 'leads'
        ? `Broker ${broker} serves ${log} log of ${names}. On returning, ${others} ${loss}.`
        : `Broker ${broker} has ${log} log of ${names}. If it becomes leader, ${others} ${loss}.`,
  }
}

function startWords(action: ActionOf<'start'>, state: Step['state']): Words {
  const { broker, changed, isFenced, recovers, electable, emptied, unread, givenUp, truncates, mayCutSaved } = action
  const change = ({ path, disks }: LogDirChangedSinceLastRun): string => {
    if (path === null) return 'with its empty disks'
    return disks === 'intact' ? `with ${path} repaired, not formatted` : `with an empty disk at ${path}`
  }
  const how = changed.length === 0 ? '' : ` ${changed.map(change).join(' and ')}`
  const compared = counted(electable, recovers === 0 ? 'offline partition' : 'other offline partition')
  const gains = [
    ...(recovers === 0 ? [] : [`This can bring ${counted(recovers, 'partition')} online.`]),
    ...(electable === 0
      ? []
      : [`The broker's ${electable === 1 ? 'log' : 'logs'} of ${compared} can then be compared.`]),
  ]
  const safe = state === 'ready' ? 'This is safe now. The broker' : 'Once the earlier steps are done, the broker'
  const returnsAlone = startsOnEmptiedDisk(action)
    ? 'The partitions of an emptied disk return without ANY of their records.'
    : 'Its partitions return with it.'
  const follows = action.isFirst
    ? 'Of the disks that are read, its logs lack the fewest records. This start truncates nothing, and shows the partitions. Start no other broker yet.'
    : `${unread.length + givenUp.length > 0 || action.restoreRoles ? 'The broker' : safe} returns as a follower and catches up.`
  return {
    title:
      isFenced && changed.length === 0
        ? `Reconnect broker ${broker} to the controller, or restart it.`
        : `Start broker ${broker}${how}.`,
    reason: [
      ...(action.faults ?? []).map((fault) => `First remedy this: ${faultText(fault)}`),
      ...(emptied.length === 0
        ? []
        : [`ALL records of ${partitionsText(emptied)} are lost, unless its old disk is declared first.`]),
      ...gains,
      ...(action.recoversIfKilled === undefined ? [] : [ifKilledText(action)]),
      ...(truncates === 0 ? [] : ['The leaders after this start lack records that other replicas have.']),
      ...(mayCutSaved ? ['Other replicas may be truncated. Only their saved records are then kept.'] : []),
      ...(gains.length + emptied.length > 0 ? [] : [action.isAlone ? returnsAlone : follows]),
      ...(givenUp.length === 0
        ? []
        : [`The start deletes the given-up records of ${partitionsText(givenUp)} for good.`]),
      ...(unread.length === 0 ? [] : [notComparedText([broker], unread)]),
    ].join(' '),
  }
}

/** Says that a start follows leaders with logs that no one has read, and how to read them first. */
export function notComparedText(brokers: readonly number[], partitions: readonly TopicPartition[]): string {
  const [logs, were, them] = brokers.length + partitions.length > 2 ? ['logs', 'were', 'them'] : ['log', 'was', 'it']
  return `The ${logs} of ${partitionsText(partitions)} on ${brokerList(brokers)} ${were} not read, and a start truncates what the leader lacks. To read ${them} first, use --host-prefix or declare --log-dir.`
}

function ifKilledText({ broker, recovers, recoversIfKilled = 0 }: ActionOf<'start'>): string {
  const online = recoversIfKilled === 0 ? 'no partition' : `only ${counted(recoversIfKilled, 'partition')}`
  const effect = recoversIfKilled === recovers ? 'Kafka elects other replicas' : `${online} can come online`
  return `Broker ${broker} may have been killed; then ${effect}.`
}

/** Maximum partitions, and ranges of each, that a reason names. The preview has a row for every range. */
const NAMED_DAMAGED = 3

/** The title names the source first, because two saves may differ in nothing else and a narrow screen drops the end. */
function saveWords({ disk, offsets, records, failingBrokers, isDamaged }: ActionOf<'save'>, names: string): Words {
  const failing = failingBrokers.length > 0 ? ` from ${brokerList(failingBrokers)}:` : ''
  const source = disk === null ? failing : ` from the disk of broker ${disk.broker}:`
  const wanted = records.reduce(
    (sum, { replicas }) => sum + distinctOffsets(replicas.flatMap(({ ranges }) => ranges)),
    0,
  )
  if (isDamaged) {
    const places = records.slice(0, NAMED_DAMAGED).map(
      ({ topic, partition, replicas }) =>
        `${offsetRangesText(
          replicas.flatMap(({ ranges }) => ranges),
          NAMED_DAMAGED,
        )} of ${topic}-${partition}`,
    )
    const more =
      records.length > places.length ? ` The step's preview lists all ${counted(records.length, 'partition')}.` : ''
    return {
      title: `Give up ${counted(wanted, 'damaged offset')} of ${names}.`,
      reason: `The last save found these damaged or deleted: ${places.join('; ')}.${more} The step reads them again, and saves what it can.`,
    }
  }
  const precaution = 'A returning replica may lack the newest records. If it becomes leader, they are truncated.'
  const reasons = [
    offsets > 0 &&
      disk === null &&
      `The logs differ by ${offsetsText(offsets)}. Records that the next leader lacks will be truncated.`,
    offsets > 0 && disk !== null && 'Only this disk holds these records.',
    wanted > offsets && precaution,
  ]
  return {
    title: `Save${source} up to ${counted(wanted, 'at-risk record')} of ${names}.`,
    reason: reasons.filter(Boolean).join(' '),
  }
}

function waitWords(action: ActionOf<'wait'>, names: string): Words {
  const { broker } = action
  switch (action.until) {
    case 'held':
      return {
        title: `Wait until broker ${broker} has stayed down for ${action.seconds} s.`,
        reason:
          'A supervisor may already be restarting it. The wait starts over whenever the node answers, registers or fetches metadata.',
      }
    case 'answers':
      return {
        title: `Wait for broker ${broker} to report its logs.`,
        reason:
          'Within 30 s it shows whether the broker only pauses, or has stopped or hangs. If it is only slow, raise --request-timeout-ms.',
      }
    case 'vote':
      return {
        title: `Wait to see whether node ${broker} still runs as a controller.`,
        reason:
          'The node still counts as a live voter, although its broker is down. If it has only just stopped, that changes within 10 s.',
      }
    case 'voterCaughtUp':
      return {
        title: `Wait for node ${broker} to catch up with the controller quorum.`,
        reason: 'Its metadata log is behind, and the quorum needs its vote while the next step stops another voter.',
      }
    case 'started':
      return {
        title: `Wait for broker ${broker}, which is starting.`,
        reason: 'Its process runs, and does not serve yet. A restart would begin the recovery of its logs again.',
      }
    case 'notRestarted':
      return {
        title: `Wait to see whether something restarts broker ${broker}.`,
        reason: `Its start has just failed. After a remedy, a supervisor's next attempt would start it out of turn. This takes ${LONGEST_PAUSE_MS / 1_000} s at most. Skip it if nothing restarts the broker.`,
      }
    case 'fenced':
      return {
        title: 'Wait for the new quorum to settle.',
        reason:
          'The controllers elect a leader, and from Kafka 4.0 on they fence the stopped brokers. That takes about 10 s, and decides which broker Kafka would elect for each partition.',
      }
    case 'freshView':
      if (broker !== null) {
        return {
          title: `Wait for broker ${broker} to catch up with the controller.`,
          reason:
            'Its metadata is stale, so it sends clients to former leaders. If that lasts, reconnect or restart it.',
        }
      }
      return {
        title: 'Wait for a broker that has caught up with the controller.',
        reason: 'The metadata that was read may be stale, and may show dead brokers as leaders.',
      }
    case 'coordinators':
      return {
        title: `Wait for the coordinators to load ${names}.`,
        reason: 'The consumer groups and transactions there cannot work until then. A large log can take minutes.',
      }
    case 'caughtUp':
      return {
        title: `Wait for the followers of ${names} to catch up.`,
        reason:
          'An earlier stop would take these partitions offline, or make them refuse writes. Any partition that is offline stays so meanwhile.',
      }
    case 'minIsr':
      return {
        title: `Wait for the followers of ${names} to catch up.`,
        reason: 'Writes with acks=all fail until enough replicas are in sync (min.insync.replicas).',
      }
  }
}

/** The possible answers to each question about the state of disks, each with the explanation that the operator sees. */
export const DISK_STATE_ANSWERS: Readonly<Record<DiskStateQuestion, Partial<Record<DiskAnswer, string>>>> = {
  down: {
    intact: 'it can start with its original data',
    emptied: 'its disk was replaced or wiped, and it has not run since',
    readable: 'it cannot start, and its disk can be read',
    gone: 'neither broker nor data will return',
    refilled: 'it has run on a new disk, which may hold new records',
  },
  directory: {
    intact: 'the cause can be fixed, and the data stays',
    emptied: 'the disk is replaced, and its data is lost',
    readable: 'the disk is replaced, and the old one can be read',
  },
  returned: {
    intact: 'it runs on no replaced or formatted disk',
    emptied: 'it runs on a replaced or formatted disk',
  },
}

/** Why a broker must not start: one part of a sentence for each kind of blocker, in lower case without a period. */
export function blockersText(blockers: readonly Blocker[]): string[] {
  return [...new Set(blockers.map(({ code }) => code))].map((code) => {
    const same = blockers.filter((blocker) => blocker.code === code)
    const partitions = [...new Set(same.flatMap(({ partition }) => partition ?? []))]
    const names = partitionsText(partitions)
    const holders = brokerList([...new Set(same.flatMap(({ holder }) => holder ?? []))].sort((a, b) => a - b))
    const clauses: Readonly<Record<Blocker['code'], string>> = {
      noQuorum: 'the controllers have no quorum',
      record: 'the incident state cannot be read or kept',
      unclean: 'unclean leader election is on for a topic with offline partitions',
      danger: `any start can make ${holders} leader of ${names} with a shorter log`,
      doubt: `${holders} may have come back with an emptied log of ${names}`,
      wipes: `${names} would get a leader with fewer records than ${holders}`,
      waitsFor: `${names} would get a leader with fewer records than ${holders} may hold`,
      replaces: `an emptied log of ${names} would lead before the records on ${holders} are saved`,
      emptiedLeader: `it would truncate ${names} to the emptied log of ${holders}`,
      silent: `${holders} did not report the logs of ${names}`,
      unheld: `${holders} may still be restarted by a supervisor`,
      stray: `its logs of ${names} may be on ${holders}`,
      onlyCopy: `the only copy of ${names} is on the disk that would be emptied`,
      unsaved: `records of ${names} on ${holders} are not saved yet`,
      unreadDisk: `the disk of ${holders} may hold records${partitions.length === 0 ? '' : ` of ${names}`} that are not saved`,
    }
    return clauses[code]
  })
}
