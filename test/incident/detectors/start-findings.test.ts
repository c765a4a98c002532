import fc from 'fast-check'
import { expect, it } from 'vitest'
import { logsDecide, startFindings, startFindingsOnce } from '../../../src/cli/json/start-advice.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { emptyLog } from '../../../src/kafka/replication/return-effect.js'
import { offlinePartitions } from '../../recovery/evidences.js'
import { histories } from '../../recovery/histories.js'
import { toldLog } from '../../recovery/record-by-record.js'
import { notRead } from '../../recovery/scenario-evidence.js'

it('gives each partition its own start findings, whatever the logs of another in the same state were', () => {
  let shared = 0
  const partitions = offlinePartitions().filter(({ evidence, context }) => !logsDecide(evidence.state, context))
  fc.assert(
    fc.property(fc.oneof(partitions, offlinePartitions()), histories(), ({ evidence, context }, others) => {
      const withLogs = (logOf: (broker: number) => PartitionEvidence['replicas'][number]): PartitionEvidence => ({
        ...evidence,
        replicas: evidence.replicas.map((log) => (log.kind === 'read' ? logOf(log.broker) : log)),
      })
      const once = startFindingsOnce(context)
      if (!logsDecide(evidence.state, context)) shared += 1
      for (const variant of [
        evidence,
        withLogs((broker) => toldLog(broker, others[broker]!)),
        withLogs(emptyLog),
        withLogs((broker) => notRead(broker, 'late')),
      ]) {
        expect(once(variant)).toEqual(startFindings(variant, context))
      }
    }),
  )
  expect(shared).toBeGreaterThan(0)
})
