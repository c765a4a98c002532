import { mkdtemp } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { reportedLog } from '../../cluster/replica-log.js'
import { partitionName } from '../../cluster/snapshot.js'
import type { Statement } from '../../guide/declare.js'
import type { Guide } from '../../guide/read-guide.js'
import type { Action, Step } from '../../recovery/advice/step.js'
import type { DiskState } from '../../recovery/missing-brokers/declarations.js'
import { isEmptyLog } from '../../recovery/planning/rank.js'
import type { ScenarioBroker } from '../../simulator/scenario/scenario-schema.js'
import type { Scenario } from '../../simulator/scenario.js'
import type { RunningSimulator } from '../../simulator/simulator.js'
import type { Operator } from './operator.js'

/** A simulated cluster, and a folder for the disks that are mounted. */
export interface Stage {
  readonly simulator: RunningSimulator
  readonly scenario: Scenario
  readonly folder: string
}

/** Plays the operator of a scenario: answers as its `disks` say, confirms everything, and works on the simulated hosts. */
export function demoOperator(stage: Stage): Operator {
  return {
    isPresent: true,
    deliberates: false,
    answer: (step, guide) => answer(stage, step, guide),
    confirm: async () => 'yes',
    onHost: (step) => onHost(stage, step),
  }
}

function brokerOf({ scenario }: Stage, id: number): ScenarioBroker {
  return scenario.brokers.find((broker) => broker.id === id) ?? { id, logDirs: [] }
}

async function answer(stage: Stage, step: Step, guide: Guide): Promise<Statement | null> {
  const { action } = step
  if (action.kind !== 'declare') return null
  const { broker, question, logDir } = action
  const host = brokerOf(stage, broker)
  const disks = stateOf(host, action, step, guide)
  const isMounted = disks === 'readable' || (question === 'mount' && disks === 'intact')
  const mounts: string[] = []
  for (const path of isMounted ? (logDir === null ? host.logDirs : [logDir]) : []) {
    const into = await mkdtemp(join(stage.folder, `${basename(path)}-`))
    await stage.simulator.writeDisk(broker, path, into)
    mounts.push(into)
  }
  return { broker, disks, logDirs: [...(logDir === null ? [] : [logDir]), ...mounts], isOldDiskBack: false }
}

function stateOf(
  { id, disks }: ScenarioBroker,
  { question }: Action & { readonly kind: 'declare' },
  { partitions }: Step,
  { view }: Guide,
): DiskState {
  if (question === 'directory' && disks === 'gone') return 'emptied'
  if (question !== 'returned') return disks ?? 'intact'
  if (disks === 'intact' || disks === 'emptied') return disks
  const isEmpty = partitions.some((partition) => {
    const log = reportedLog(view.logs.get(partitionName(partition))?.replicas.find(({ broker }) => broker === id))
    return log !== undefined && isEmptyLog(log)
  })
  return isEmpty ? 'emptied' : 'intact'
}

async function onHost(stage: Stage, { action }: Step): Promise<void> {
  const { simulator } = stage
  if (action.kind === 'restoreQuorum') return simulator.apply({ controllerUp: true })
  if (action.kind === 'stop') return simulator.apply({ brokerDown: action.broker })
  if (action.kind !== 'start') return
  const { broker, changed } = action
  const { logDirs, state } = brokerOf(stage, broker)
  for (const { path, disks } of changed) {
    // A broker that ran at the beginning has its emptied logs in the scenario already.
    for (const dir of path !== null ? [path] : state === 'down' ? logDirs : []) {
      const directory = { broker, path: dir }
      await simulator.apply(disks === 'intact' ? { repairLogDir: directory } : { replaceLogDir: directory })
    }
  }
  await simulator.apply({ brokerUp: broker })
}
