import type { LeaderLog, RecoveryReport } from '../apply/outcome.js'

/** The JSON of `elect` (docs/reference/json.md): each partition's outcome, and the orders that were not restored. */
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

/** Writes the epochs as pairs, like a plan's evidence. */
function leaderLogToJson({ epochs, ...log }: LeaderLog) {
  return { ...log, epochs: epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const) }
}
