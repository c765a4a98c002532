import { addTo } from '../../lib/groups.js'
import { latestOf } from '../state/node-records.js'
import type { Progress } from '../state/progress.js'
import { SERVICE_STATES, type ServiceHistory, type ServiceState, WHOLE_CLUSTER } from '../state/service-history.js'

/** A time in which at least one partition of a topic was in this state. Its ends are known only as readings show them. */
export interface OutagePeriod {
  /** `*` stands for all topics, while no broker answered. */
  readonly topic: string
  readonly state: Exclude<ServiceState, 'serving'>
  /** How many partitions it has affected. Null for `*`. */
  readonly partitions: number | null
  /** It began after this reading. Null if no earlier reading is known. */
  readonly beganAfter: Date | null
  readonly beganBy: Date
  /** Null if it lasted at the last reading. */
  readonly endedBy: Date | null
  /** The state has changed more often than is recorded, and this period covers several. */
  readonly isIntermittent: boolean
}

interface Span extends Omit<OutagePeriod, 'partitions'> {
  /** The number of the topic's partitions in each history that contributes. */
  readonly sources: ReadonlyMap<ServiceHistory, number>
}

/** The periods of each topic, sorted by state and then by their beginning. */
export function outagePeriodsOf({ service = [] }: Progress): OutagePeriod[] {
  const spans = new Map<string, Span[]>()
  for (const history of service) {
    for (const [index, { state, at, after }] of history.changes.entries()) {
      if (state === 'serving') continue
      // A reading that does not show the service does not show the end of an outage either.
      const end = history.changes.slice(index + 1).find((later) => later.state !== 'unknown')
      const times = { beganAfter: after ?? null, beganBy: at, endedBy: end?.at ?? null }
      const isIntermittent = index === 0 && history.isShortened === true
      for (const { topic, partitions } of history.topics) {
        const sources = new Map([[history, partitions.length]])
        addTo(spans, `${state} ${topic}`, { topic, state, ...times, isIntermittent, sources })
      }
    }
  }
  const periods = [...spans.values()].flatMap(joined).map(
    ({ sources, ...span }): OutagePeriod => ({
      ...span,
      partitions: span.topic === WHOLE_CLUSTER.topic ? null : [...sources.values()].reduce((sum, one) => sum + one, 0),
    }),
  )
  const rank = ({ state }: OutagePeriod): number => SERVICE_STATES.indexOf(state)
  return periods.sort((a, b) => rank(a) - rank(b) || byBeginning(a, b) || (a.topic < b.topic ? -1 : 1))
}

/** Null if one of them is open or unknown. */
export function lastEndOf(ends: readonly (Date | null)[]): Date | null {
  return ends.includes(null) ? null : (latestOf(ends.filter((end) => end !== null)) ?? null)
}

function byBeginning(a: Pick<Span, 'beganBy'>, b: Pick<Span, 'beganBy'>): number {
  return a.beganBy.getTime() - b.beganBy.getTime()
}

/** Joins the spans that overlap or touch. */
function joined(spans: Span[]): Span[] {
  const all: Span[] = []
  for (const span of spans.sort(byBeginning)) {
    const last = all.at(-1)
    if (last === undefined || (last.endedBy !== null && last.endedBy < span.beganBy)) all.push(span)
    else
      all[all.length - 1] = {
        ...last,
        endedBy: lastEndOf([last.endedBy, span.endedBy]),
        isIntermittent: last.isIntermittent || span.isIntermittent,
        sources: new Map([...last.sources, ...span.sources]),
      }
  }
  return all
}
