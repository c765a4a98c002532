import { partitionName } from '../../kafka/cluster/snapshot.js'
import { findingsIn, type ProduceReport } from '../../salvage/produce/produce.js'
import type { ProducePlan } from '../../salvage/produce/produce-plan.js'

/** The JSON output of `salvage produce --dry-run` (docs/reference/json.md). */
export function producePlanToJson(plan: ProducePlan) {
  return {
    ...headOf(plan),
    findings: findingsIn(plan),
    records: plan.records,
    leftOut: plan.leftOut,
    partitions: plan.routes.map(({ saved, to, records, leftOut, obstacle }) => ({
      topic: saved.topic,
      partition: saved.partition,
      to: partitionName(to),
      records,
      leftOut,
      obstacle,
    })),
  }
}

/** The JSON output of `salvage produce` (docs/reference/json.md). `failure` is null if everything was replayed. */
export function produceReportToJson(plan: ProducePlan, report: ProduceReport) {
  const { partitions, ...totals } = report
  return {
    ...headOf(plan),
    findings: findingsIn(plan, report),
    ...totals,
    partitions: partitions.map(({ from, to, findings: _, replayed: __, ...produced }) => ({
      ...from,
      to: partitionName(to),
      ...produced,
    })),
  }
}

function headOf({ folders, pendingFolders, warnings, clusterId, finished, internal, onRequest }: ProducePlan) {
  const named = folders.filter(({ isNamed }) => isNamed).map(({ salvage }) => salvage.folder)
  return {
    folder: named[0],
    folders: named,
    pendingFolders,
    warnings,
    clusterId,
    producedBefore: finished.map(({ saved }) => partitionName(saved)),
    neverProduced: internal.map(partitionName),
    onRequest: onRequest.map(partitionName),
  }
}
