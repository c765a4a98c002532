import type { LeaderLog, RecoveryReport } from '../apply/outcome.js'

/** docs/reference/json.md, "elect": one entry for each partition of the input; beyond it, what was left re-ordered and where that is noted. */
export function reportToJson({
  clusterId,
  outcome,
  summary,
  durationMs,
  requests,
  ordersLeft,
  ordersReplaced,
  openJournal,
  phases,
}: RecoveryReport) {
  return {
    ...(clusterId === undefined ? {} : { clusterId }),
    outcome: outcome.map((one) => ({
      topic: one.topic,
      partition: one.partition,
      result: one.result,
      code: one.code,
      error: one.error,
      leader: one.leader,
      designatedLeader: one.designatedLeader,
      attempts: one.attempts,
      loss: one.loss,
      ...(one.leaderLog === undefined ? {} : { leaderLog: leaderLogToJson(one.leaderLog) }),
    })),
    summary,
    durationMs,
    requests,
    ordersLeft,
    ordersReplaced,
    openJournal,
    ...(phases === undefined ? {} : { phases: phases.map((one) => ({ ...one, at: one.at.toISOString() })) }),
  }
}

/** Epochs as in a plan's evidence. */
function leaderLogToJson({ epochs, ...log }: LeaderLog) {
  return { ...log, epochs: epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const) }
}
