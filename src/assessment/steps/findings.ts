import type { LostRange } from '../../kafka/replication/ranges.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { SharedParts } from '../../kafka/replication/shared-parts.js'
import { orNone } from '../../lib/shared-lists.js'
import type { Findings, StartEffect } from './finding.js'
import { ledFindings } from './findings-led.js'
import { offlineFindings } from './findings-offline.js'
import type { Partition } from './world.js'

const cache = new WeakMap<Partition, Findings>()

/** Worked out once for each case: a forecast keeps the cases that a step does not change. */
export function findingsOf(partition: Partition): Findings {
  const known = cache.get(partition)
  if (known !== undefined) return known
  const findings = sharingParts((partition.state.leader === null ? offlineFindings : ledFindings)(partition))
  cache.set(partition, findings)
  return findings
}

/** The case after more of its offsets are saved. Saving affects findings only through what is unsaved. */
export function withSecured(partition: Partition, ranges: readonly LostRange[]): Partition {
  const secured = { ...partition, secured: partition.secured.concat(ranges) }
  const known = cache.get(partition)
  if (known?.unsaved.length === 0) cache.set(secured, known)
  else if (known !== undefined && partition.state.leader === null) {
    const left = known.unsaved
      .map(({ copy, diverged, doubtful }) => ({
        copy,
        diverged: withoutRanges(diverged, ranges),
        doubtful: withoutRanges(doubtful, ranges),
      }))
      .filter(({ diverged, doubtful }) => diverged.length + doubtful.length > 0)
    cache.set(secured, { ...known, unsaved: orNone(left) })
  }
  return secured
}

const effects = new SharedParts<StartEffect>()

/** Findings are kept for every offline partition, and most of their lists are empty or alike. */
function sharingParts({ live, touched, dangers, unsaved, exposed, starts }: Findings): Findings {
  return {
    live,
    touched,
    dangers: orNone(dangers),
    unsaved: orNone(unsaved),
    exposed: orNone(exposed),
    starts: effects.list(starts.map(sharedEffect)),
  }
}

function sharedEffect(effect: StartEffect): StartEffect {
  let key = `${effect.broker} ${effect.leaders}`
  for (const { code, holder } of effect.risks) key += ` ${code} ${holder}`
  return effects.of(key, () => effect)
}
