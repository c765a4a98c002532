import type { LeaderLog, RecoveryReport } from '../apply/outcome.js'

/** docs/reference/json.md, "elect": one entry for each partition of the input; beyond it, what was left re-ordered and where that is noted. */
export function reportToJson({ phases, ...report }: RecoveryReport) {
  return {
    ...report,
    outcome: report.outcome.map(({ leaderLog, ...one }) => ({
      ...one,
      ...(leaderLog && { leaderLog: leaderLogToJson(leaderLog) }),
    })),
    ...(phases && { phases: phases.map((one) => ({ ...one, at: one.at.toISOString() })) }),
  }
}

/** Epochs as in a plan's evidence. */
function leaderLogToJson({ epochs, ...log }: LeaderLog) {
  return { ...log, epochs: epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const) }
}
