import { mkdtemp, rename, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { admittedPlan, missingAcknowledgements, withoutPendingMoves } from '../../assessment/plan/election-policy.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Planned } from '../../assessment/plan-of.js'
import { type RecoveryCommand, runbookFiles } from '../../election/runbook/runbook.js'
import { keepFacts } from '../../incident/incident-stores.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { checkNewFile, writeNewFile } from '../../lib/files/new-file.js'
import { absoluteInput, isOneTimeFile } from '../../lib/standard-input.js'
import { counted } from '../../lib/text/wording.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { connectionWords, startedAs } from '../../views/command-line.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { Terms } from './confirm-election.js'
import type { Connected } from './connected.js'
import { refuseElection } from './elect.js'

/**
 * Writes what an election of this plan would do now as a folder for Kafka's own tools. Refuses what an election refuses; but not under --read-only: others
 * may run it.
 */
export async function writeRunbook(
  { output }: CommandContext,
  connected: Connected,
  planned: Planned,
  terms: Terms,
  options: RecoveryOptions,
  folder: string,
): Promise<void> {
  if (planned.plan.method === 'designated') {
    throw new CliError(
      EXIT.usage,
      "--output-runbook: Kafka's released tools name no leader in an election: add --election-method reorder",
    )
  }
  await refuseElection(planned, { ...connected, readOnly: false }, options)
  const admitted = admittedPlan(planned.plan, terms, terms.isAccepted)
  const plan = withoutPendingMoves(admitted)
  if (plan.partitions.length === 0) {
    const moving = 'its partitions are being reassigned: use kafka-recovery elect, which keeps their targets'
    const why = admitted.partitions.length > 0 ? moving : whyNothing(planned.plan, terms)
    return output.note(`${folder}: not written: ${why}`)
  }
  const files = runbookFiles(plan, {
    connection: connected.tools,
    brokers: planned.snapshot.brokers,
    seenEmpty: planned.assessment.incident.remembered.seenEmpty,
    steps: planned.assessment.steps,
    recovery: commandIn(resolve(folder), connected.connection),
  })
  await writeFolder(folder, files)
  const event = {
    type: 'electionPlanned',
    planned: plan.partitions,
    report: join(resolve(folder), 'plan.json'),
  } as const
  const { trouble } = await keepFacts(connected.memory, plan.clusterId, event)
  if (trouble !== undefined) output.note(`warning: ${trouble}`)
  const left =
    plan.skipped.length === 0
      ? ''
      : `; ${counted(plan.skipped.length, 'partition')} left out, for the reasons that the runbook gives`
  output.note(`written: ${join(folder, 'runbook.sh')}, ${counted(plan.partitions.length, 'partition')}${left}`)
  const { commandConfig } = connected.tools
  if (commandConfig !== null && isOneTimeFile(commandConfig)) {
    output.note(
      `warning: the runbook names ${commandConfig}, which exists only while this command runs. Save the properties to a file and write the runbook again`,
    )
  }
  if ((connected.connection.brokerEndpoint ?? []).length > 0) {
    output.note(
      "warning: Kafka's tools do not know --broker-endpoint: run it where brokers are reached at their own addresses",
    )
  }
}

/** Why a plan has nothing that a runbook may elect, with what to do about it. */
function whyNothing({ partitions }: Plan, terms: Terms): string {
  const missing = missingAcknowledgements(terms, terms.isAccepted)
  const unacknowledged = new Set(missing.flatMap((wanted) => wanted.partitions))
  if (unacknowledged.size > 0) {
    const need = unacknowledged.size === 1 ? 'needs' : 'need'
    return `${counted(unacknowledged.size, 'partition')} ${need} your acknowledgement: add --accept ${missing.map(({ code }) => code).join(',')}`
  }
  return partitions.length === 0 ? 'no leader can be elected' : 'follow the recovery steps first'
}

/** As it is started from this folder: relative paths do not hold there. */
function commandIn(folder: string, options: ConnectionOptions): RecoveryCommand {
  const { commandConfig } = options
  return {
    program: startedAs('kafka-recovery', process.argv[1], { cwd: folder }),
    connection: connectionWords(
      commandConfig === undefined ? options : { ...options, commandConfig: absoluteInput(commandConfig) },
    ),
  }
}

/** It appears whole or not at all. */
async function writeFolder(folder: string, files: ReadonlyMap<string, string>): Promise<void> {
  await checkNewFile(folder)
  const draft = await mkdtemp(join(dirname(folder), '.runbook-'))
  try {
    for (const [name, text] of files) {
      makeFolder(dirname(join(draft, name)))
      await writeNewFile(join(draft, name), text)
    }
    await checkNewFile(folder)
    await rename(draft, folder)
  } finally {
    await rm(draft, { recursive: true, force: true })
  }
}
