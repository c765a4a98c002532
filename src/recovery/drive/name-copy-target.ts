import { resolve } from 'node:path'
import type { Assessment } from '../../assessment/assessment.js'
import type { CopyChoice, Step } from '../../assessment/steps/step.js'
import { disksIn } from '../../incident/disks.js'
import { record } from '../../incident/incident-stores.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { brokerList } from '../../lib/text/wording.js'
import { refuseWithoutExchange } from '../../salvage/copy/held-dirs.js'
import type { DeclarePorts, Statement } from './statement.js'

/** The ready question about a copy, if the statement answers it. */
export function copyQuestionFor(
  { steps }: Assessment,
  { broker, disks, isOldDiskBack }: Statement,
): { readonly step: Step; readonly choice: CopyChoice } | null {
  const [step] = steps
  const choice = step?.action.kind === 'declare' ? step.action.copy : undefined
  if (step === undefined || choice === undefined || disks !== 'intact' || isOldDiskBack) return null
  return choice.targets.some((target) => target.broker === broker) ? { step, choice } : null
}

/**
 * Records where this machine writes a surviving broker's log directories. No path declines the copy. The directories
 * say whose they are, so any broker that the question offers can be named.
 * @returns the sentence of the timeline
 * @throws InputFileError for a wrong path; RefusedError if its file system cannot take a copy
 */
export async function nameCopyTarget(
  { view: { snapshot } }: Assessment,
  { step, choice }: { readonly step: Step; readonly choice: CopyChoice },
  paths: readonly string[],
  ports: DeclarePorts,
): Promise<string> {
  const { clusterId, readAt: at } = snapshot
  let target: CopyChoice['targets'][number] | undefined
  for (const path of paths) {
    const owner = await ports.identify(path, { mayRun: true })
    const candidates = target === undefined ? choice.targets : [target]
    target = candidates.find(({ broker }) => broker === owner.broker && (owner.clusterId ?? clusterId) === clusterId)
    if (target !== undefined) continue
    const wanted = brokerList(candidates.map(({ broker }) => broker).sort((a, b) => a - b))
    throw new InputFileError(
      `${path}: belongs to broker ${owner.broker} of cluster ${owner.clusterId ?? clusterId}; name the log directories of one surviving replica (${wanted})`,
    )
  }
  if (target === undefined) {
    const text = 'Declined the copy: records that only the disk holds are saved and produced again.'
    await record(ports, clusterId, { type: 'step', step, result: 'skipped', text, at })
    return text
  }
  const { broker, partitions } = target
  const dirs = [...new Set(paths.map((path) => resolve(path)))]
  for (const dir of dirs) await refuseWithoutExchange(dir)
  const text = `Broker ${broker} takes the copy, in ${dirs.join(', ')}.`
  await record(
    ports,
    clusterId,
    { type: 'copyNamed', target: { broker, dirs, partitions: partitions.map(partitionName) }, at },
    { type: 'step', step, result: 'done', text, at },
  )
  return text
}

/** What the copy needs, and where the broker keeps its logs. */
export function copyAdvice({ action }: Step, { view: { snapshot }, incident }: Assessment): string {
  const [first, ...others] = action.kind === 'declare' ? (action.copy?.targets ?? []) : []
  if (first === undefined) return ''
  const { host, state } = snapshot.brokers.find(({ id }) => id === first.broker) ?? {}
  const paths = (snapshot.logDirs ?? []).filter(({ broker }) => broker === first.broker).map(({ path }) => path)
  const { mounts } = disksIn(incident)(first.broker)
  const instead = others.map(({ broker }) => `broker ${broker}`).join(' or ')
  return [
    'The copy writes to them, so they must be the disks themselves, not an image.',
    ...(paths.length === 0 ? [] : [`On ${host ?? 'its host'} they are ${paths.join(',')}.`]),
    ...(mounts.length === 0 ? [] : [`They were read at ${mounts.join(',')}.`]),
    ...(state === 'up' ? ['A later step stops that broker.'] : []),
    ...(instead === '' ? [] : [`You can name those of ${instead} instead.`]),
  ].join(' ')
}
