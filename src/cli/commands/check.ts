import { readAssessment } from '../../recovery/guide/read-guide.js'
import { checkCluster } from '../../recovery/use-cases/check-cluster.js'
import { closingLines } from '../../views/text/advice-text.js'
import { checkText } from '../../views/text/check-text.js'
import { clusterHeading } from '../../views/text/cluster-heading.js'
import { checkToJson } from '../json/check-json.js'
import type { ConnectionOptions, JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { withCluster } from '../tasks/connected.js'
import { guidePortsOf } from '../tasks/guide-session.js'

export const check: CommandHandler<ConnectionOptions & JsonOption> = (context, options) =>
  withCluster(context, options, async (connected) => {
    const { forWholeRead, name, readOnly, requestTimeoutMs } = connected
    const { output } = context
    const cluster = forWholeRead()
    const checked = await context.interruption.whileReading(checkCluster(cluster))
    const guide = await context.interruption.whileReading(
      readAssessment(cluster, guidePortsOf(connected), { durationMs: requestTimeoutMs, snapshot: checked.snapshot }),
    )
    if (output.json) output.document(checkToJson(checked, guide.view.alarms))
    else {
      output.text([
        clusterHeading(checked.snapshot, name, readOnly),
        ...checkText(checked, output.columns),
        ...closingLines(guide, connected.connection, output.columns),
      ])
    }
    return checked.permissions.every(({ granted }) => granted !== false) ? EXIT.done : EXIT.failed
  })
