import type { Command } from 'commander'
import { fullName } from './given-options.js'

/**
 * The commands that write nothing to a cluster or its disks. `incident import` does change the incident state, but its
 * file names the cluster, so it cannot reach a wrongly guessed one.
 */
const READING = /^kafka-recovery (status|check|replicas|plan|log-dirs|inspect|capture|salvage take|incident( \w+)?)$/

/** Whether this command line changes no cluster, node or disk, and records no decision about one. */
export function onlyReads(command: Command): boolean {
  const { dryRun, run, takeBack, acknowledgeWiped, acknowledgeUnsaved, automatedRecovery } = command.opts()
  const name = fullName(command)
  if (takeBack || acknowledgeWiped || acknowledgeUnsaved) return false
  if (dryRun) return true
  if (name === 'kafka-recovery repair') return !run
  return name === 'kafka-unclean-recovery' ? !automatedRecovery : READING.test(name)
}
