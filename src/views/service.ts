import type { Assessment } from '../assessment/assessment.js'
import { nearlyFullDirsOf } from '../assessment/status.js'
import type { Step } from '../assessment/steps/step.js'
import { partitionsText } from '../assessment/steps/words.js'
import { nodeStateOf } from '../incident/nodes/node-state.js'
import { faultText } from '../kafka/cluster/service.js'
import type { ClusterSnapshot } from '../kafka/cluster/snapshot.js'
import { reachabilityOf, unservedText } from '../kafka/replication/reachability.js'
import { bytesText } from '../lib/text/bytes.js'
import { capitalized, count, counted } from '../lib/text/wording.js'
import { failedControllerTexts, formerControllerTexts } from './voters.js'

// Advice on the problems that a cluster can have although its partitions have leaders: a leader that does not answer or
// serve, a controller that does not vote, or a disk that is nearly full.

/** The most faults that are shown, and likewise the most notes. */
const SHOWN = 3

function first(texts: readonly string[]): string[] {
  return texts.length <= SHOWN
    ? [...texts]
    : [...texts.slice(0, SHOWN), `status --json lists ${count(texts.length - SHOWN)} more.`]
}

/** Why partitions with a leader do not serve or controllers do not vote, and what to do about each cause. */
export function serviceFaultTexts(assessment: Assessment): string[] {
  const { snapshot, service } = assessment.reading
  const reachability = reachabilityOf(snapshot)
  const silent = [...Map.groupBy(reachability.ledByUnreachable, ({ leader }) => leader)].map(
    ([broker, partitions]) =>
      `The leader of ${partitionsText(partitions)} does not answer. ${silentLeaderAdvice(assessment, broker)}`,
  )
  return first(
    [
      unservedText(reachability) ?? [],
      silent,
      service?.faults.map(faultText) ?? [],
      assessment.steps.length === 0 ? failedControllerTexts(assessment) : [],
    ].flat(),
  )
}

function silentLeaderAdvice(assessment: Assessment, broker: number): string {
  const { phase, hang } = nodeStateOf(assessment, broker)
  if (hang !== null) return `Broker ${broker} hangs. ${hang} Stop it, and run recover again.`
  if (phase === 'stopped')
    return `Broker ${broker} does not run, and no controller has noticed that. Check the controller.`
  const { brokers, problems } = assessment.reading.snapshot
  const wrong = problems.find((problem) => problem.code === 'wrongBroker' && problem.broker === broker)
  if (wrong !== undefined) return `${capitalized(wrong.text)}.`
  const { host, port } = brokers.find(({ id }) => id === broker) ?? {}
  const check =
    assessment.reading.hostsVia === undefined ? ' With --host-prefix, the program checks that on its host.' : ''
  return `If the clients of broker ${broker} fail too, check that its advertised.listeners (${host}:${port}) lead to it. If they do, it hangs or is dead: stop it, and run recover again. If its connected clients work, leave it running: it has reached max.connections, or only this machine cannot reach it.${check}`
}

/** The brokers' own errors, what is at risk, and what could not be checked. */
export function serviceNoteTexts(assessment: Assessment): string[] {
  const {
    reading: { service, throttles },
    incident,
    steps,
  } = assessment
  const { notes = [], notChecked: ofService = [] } = service ?? {}
  // A user who only monitors may lack DescribeConfigs. That is reported only once a recovery may have set throttles.
  const unread = throttles?.unread.filter(({ isRefused }) => !isRefused || incident.progress.id !== null) ?? []
  const why = unread.some(({ isRefused }) => isRefused) ? 'needs DescribeConfigs' : 'a broker has not answered'
  const notChecked = unread.length === 0 ? ofService : [...ofService, `whether a replication throttle is left (${why})`]
  return [
    ...first(notes),
    ...(steps.length === 0 ? formerControllerTexts(assessment) : []),
    ...(notChecked.length === 0 ? [] : [`Not checked: ${notChecked.join('; ')}.`]),
  ]
}

/** Why a step that only waits may wait in vain. Empty for any other step, which has its own reason. */
export function waitCauseTexts(step: Step | undefined, assessment: Assessment): string[] {
  return step?.kind === 'wait' ? [...serviceFaultTexts(assessment), ...serviceNoteTexts(assessment)] : []
}

/**
 * The warning about disks that are nearly full, or null if none is. Nothing shows why the logs do not shrink, so it
 * advises only what deletes no record. Example: while an upload to tiered storage hangs, Kafka keeps the local segments
 * whatever the retention is, and a shorter one deletes only the uploaded ones.
 */
export function nearlyFullText(snapshot: ClusterSnapshot): string | null {
  const [fullest, ...others] = nearlyFullDirsOf(snapshot)
  if (fullest === undefined) return null
  const { path, broker, share, usableBytes } = fullest
  const more =
    others.length === 0
      ? ''
      : `, and ${counted(others.length, 'more directory is', 'more directories are')} nearly full (see log-dirs)`
  return `${path} on broker ${broker} is ${Math.floor(share * 100)} % FULL, with ${bytesText(usableBytes ?? 0)} free${more}. A full disk fails, so enlarge it, move replicas off it, or pause the producers now. A shorter retention deletes records, and frees nothing if compaction or an upload to tiered storage is stuck.`
}
