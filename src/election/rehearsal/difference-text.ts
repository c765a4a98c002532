import { brokerList, count, offsetsText } from '../../lib/text/wording.js'
import type { Difference } from './compare.js'

/** One clause, for both front ends: "the plan elects broker 2, the rehearsal broker 3". */
export function differenceText(difference: Difference): string {
  switch (difference.of) {
    case 'leader': {
      const { predicted, rehearsed } = difference
      const instead = rehearsed === null ? 'no broker' : brokerList([rehearsed])
      return `the plan elects ${brokerList([predicted])}, the rehearsal ${instead}`
    }
    case 'loss':
      return `the plan loses at least ${offsetsText(difference.predicted)}, the rehearsal ${count(difference.rehearsed)}`
    case 'assignment':
      return `the assignment is ${difference.predicted.join(', ')} in the plan, and ${difference.rehearsed.join(', ')} after the rehearsal`
  }
}
