import { isCompacted } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { inspectDirs } from '../../salvage/inspection/inspect-dirs.js'
import { awaitRelease } from '../../salvage/log-dir/broker-lock.js'
import { openLogDirs } from '../../salvage/log-dir/mounted-log-dir.js'
import { diskReadOf } from './join-inspection.js'
import type { LocalJob, LocalPerformer, StepOutcome } from './performing.js'

/** Reads the logs of a broker's unavailable replicas from its mounted directories, and compares them with their leaders'. */
export async function inspect({ guide, action }: LocalJob<'inspect'>, performer: LocalPerformer): Promise<StepOutcome> {
  const { broker, mounts } = action
  const { clusterId, topicConfigs } = guide.view.snapshot
  const asked = guide.incident.progress.asked?.step
  const isStarting = asked?.kind === 'start' && asked.broker === broker
  if (!isStarting) await awaitRelease(mounts, performer.clock, performer.stop)
  const dirs = await openLogDirs(mounts, 'if it is starting, go on once it is up')
  const other = dirs.find((dir) => dir.broker !== broker || (dir.clusterId ?? clusterId) !== clusterId)
  if (other !== undefined) {
    const owner = `broker ${other.broker} of cluster ${other.clusterId ?? clusterId}`
    throw new InputFileError(`${other.path}: now belongs to ${owner}; mount the disk of broker ${broker} there`)
  }
  const inspection = await inspectDirs(dirs, {
    now: performer.clock.now(),
    isCompacted: (topic) => isCompacted(topicConfigs.get(topic)),
    stop: performer.stop,
  })
  const { event, text, notes } = await diskReadOf(guide, inspection, mounts, performer)
  return { isDone: true, text, notes, events: [event] }
}
