import { consumerImpact } from '../../../assessment/consumers/impact.js'
import { impactLines } from '../../../assessment/consumers/impact-lines.js'
import { connectionTo } from '../../../kafka/cluster/tool-connection.js'
import { errorText } from '../../../lib/text/error-text.js'
import { readConsumers } from '../../../recovery/read/read-consumer-impact.js'
import { listed } from '../../../views/plan.js'
import { documentScreen } from '../../app/list-screen.js'
import type { ConsoleControl, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { planToElect } from '../../model/opened-plan.js'
import type { ConsoleServices } from '../../model/services.js'

const CONSUMERS_SCREEN = 'consumers'

/** Reads what the plan on the screen means for consumer groups and transactions, and shows it. */
export async function showConsumers(
  control: ConsoleControl<ConsoleData>,
  { cluster }: Pick<ConsoleServices, 'cluster'>,
): Promise<void> {
  const now = control.data.plan?.now
  if (now == null) return
  const { partitions } = planToElect(now)
  const show = (lines: readonly string[] | null) =>
    control.update((data) => ({ ...data, consumers: { of: partitions, lines } }), 'now')
  show(null)
  control.open(CONSUMERS_SCREEN)
  const tools = connectionTo(control.data.watched.snapshot?.brokers ?? [])
  const lines = await readConsumers(cluster, partitions).then(
    ({ groups, transactions }) => impactLines(consumerImpact(partitions, groups, transactions), true, tools),
    (error: unknown) => [`Not read: ${errorText(error)}`],
  )
  // Another plan may have been asked about meanwhile.
  if (control.data.consumers?.of === partitions) show(lines)
}

/** As it was read last. */
export function consumersScreen(): Screen<ConsoleData> {
  return documentScreen<ConsoleData>({
    id: CONSUMERS_SCREEN,
    title: 'Consumers',
    parts: ({ data }) => [data.consumers],
    document: ({ data }) => listed(data.consumers?.lines ?? []),
    empty: 'The consumer groups and transactions are being read (at most 10 s)',
  })
}
