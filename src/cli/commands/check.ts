import { failureCostsOf } from '../../assessment/failure-costs.js'
import { voterRunModesOf } from '../../assessment/steps/quorum-rules.js'
import { brokerDiskAccess } from '../../recovery/drive/ports/performing.js'
import { checkCluster } from '../../recovery/read/check-cluster.js'
import { checkHost, nodesToCheck } from '../../recovery/read/check-hosts.js'
import { readAssessment } from '../../recovery/read/read-assessment.js'
import { closingLines } from '../../views/advice-text.js'
import { checkLines, missingPermissionText } from '../../views/check.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { checkToJson, failureCostsToJson } from '../json/check-json.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { withCluster } from '../tasks/connected.js'
import { deploymentOf } from '../tasks/deployment.js'
import { incidentPortsOf } from '../tasks/incident-ports.js'

/**
 * Shows what one failure would cost, and tests the permissions and the access to the hosts. It exits with 1 if a
 * required permission is denied or a required test on a host fails. A result that is unknown does not fail it.
 */
export const check: CommandHandler<ConnectionOptions & JsonOption & AllOption> = async (context, options) => {
  const deployment = await deploymentOf(context, options)
  const permissions =
    deployment?.checkPermissions && (await context.interruption.whileReading(deployment.checkPermissions()))
  const missing = permissions?.filter(({ granted }) => !granted) ?? []
  return withCluster(context, options, async (connected) => {
    const { forWholeRead, name, readOnly, requestTimeoutMs } = connected
    const { output } = context
    const cluster = forWholeRead()
    const checked = await context.interruption.whileReading(checkCluster(cluster))
    const { snapshot, configuredVoters } = checked
    const read = await context.interruption.whileReading(
      readAssessment(cluster, incidentPortsOf(connected), { durationMs: requestTimeoutMs, snapshot }),
    )
    const assessment = { ...read, reading: { ...read.reading, configuredVoters } }
    const costs = failureCostsOf({ ...checked, voters: voterRunModesOf(assessment) })
    const disks = brokerDiskAccess(connected.hosts, assessment)
    const nodes = connected.hosts.key === null ? [] : await nodesToCheck(assessment, connected.hosts.supervisor)
    const onHosts = nodes.map((node) =>
      checkHost(disks, assessment, node, connected.repairCommands, connected.hosts.supervisor, readOnly),
    )
    const hosts = (await context.interruption.whileReading(Promise.all(onHosts))).flat()
    if (output.json)
      output.document({
        ...checkToJson(checked, assessment.reading.alarms),
        failureCosts: failureCostsToJson(costs),
        hosts,
        ...(permissions && { kubernetesPermissions: permissions }),
      })
    else {
      const page = { width: output.columns, all: options.all === true }
      const heading = clusterHeading(snapshot, name, readOnly)
      const closing = closingLines(assessment, connected.connection, output.columns)
      output.text(checkLines({ heading, costs, checked, kubernetes: permissions, hosts, closing }, page))
    }
    const hasKafkaPermissions = checked.permissions.every(({ granted, optional }) => optional || granted !== false)
    const hasKubernetesPermissions = missing.every(({ access }) => readOnly && access === 'write')
    return hasKafkaPermissions &&
      hasKubernetesPermissions &&
      hosts.every(({ works, optional }) => optional || works !== false)
      ? EXIT.done
      : EXIT.failed
  }).catch((error: unknown) => {
    // A missing permission may be why no broker was reached.
    for (const permission of missing) context.output.note(missingPermissionText(permission))
    throw error
  })
}
