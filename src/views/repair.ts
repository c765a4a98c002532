import type { Assessment } from '../assessment/assessment.js'
import { stepsUpTo } from '../assessment/repair/broker-steps.js'
import { diskWorkTexts } from '../assessment/repair/disk-work.js'
import type { ReplicaProgress, ReturnProgress } from '../assessment/repair/progress.js'
import { CUT_SHORT_UNTIL } from '../assessment/steps/forecast-end.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted, durationText } from '../lib/text/wording.js'
import { type Document, type Fact, facts, section, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'
import { gauge } from './log-dirs.js'
import { stepNumbers } from './step-numbers.js'
import { hostAdvice } from './steps-text.js'

/** The steps up to the broker's last one. Its own steps have their reasons, and the work on its host. */
export function repairSteps(assessment: Assessment, broker: number): Document {
  const numberOf = stepNumbers(assessment)
  const rows = stepsUpTo(assessment, broker).flatMap((step): Fact[] => {
    const own = [step.reason, ...diskWorkTexts(step, assessment), hostAdvice(step, assessment)].filter(Boolean)
    const details = step.broker === broker ? own.map((text): Fact => ['', text]) : []
    return [[numberOf(step), step.title], ...details]
  })
  const { cutShort } = assessment
  if (rows.length === 0 && cutShort !== undefined)
    return sentences([`The steps for broker ${broker} are unknown until ${CUT_SHORT_UNTIL[cutShort]}.`])
  if (rows.length === 0) return sentences([`No step of the recovery is about broker ${broker}.`])
  return section(`Steps of the recovery, up to the last for broker ${broker}`, facts(...rows))
}

const known = (offset: number | null): string => (offset === null ? '?' : count(offset))

const RETURN_COLUMNS: readonly Column<ReplicaProgress>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  {
    title: 'CAUGHT UP',
    min: 14,
    want: 25,
    cell({ hasLeader, logEndOffset, leaderEndOffset }, room) {
      if (!hasLeader) return span('warning', 'no leader')
      if (logEndOffset === null || leaderEndOffset === null) return span('unknown', 'not read')
      return gauge(logEndOffset >= leaderEndOffset ? 1 : logEndOffset / leaderEndOffset, room, 'ok')
    },
  },
  { title: 'LOG END', align: 'right', drop: 3, cell: ({ logEndOffset }) => known(logEndOffset) },
  { title: 'LEADER END', align: 'right', drop: 2, cell: ({ leaderEndOffset }) => known(leaderEndOffset) },
  {
    title: 'LEFT',
    align: 'right',
    drop: 1,
    cell: ({ remainingMs }) => (remainingMs === null ? '' : durationText(remainingMs)),
  },
]

/** How far the broker has returned, with the replicas that are not in sync. */
export function returnReport(broker: number, { brokerState, inSync, behind }: ReturnProgress): Document {
  const share = `${count(inSync)} of ${counted(inSync + behind.length, 'replica')}`
  return [
    ...sentences([`Broker ${broker} is ${brokerState}, and has ${share} in sync.`]),
    ...table(RETURN_COLUMNS, brokerState === 'up' ? behind : []),
  ]
}
