import { scriptSource } from '../../script-source.js'
import type { Argv } from '../../supervisor.js'

/** The command that runs one function of kubernetes.sh, on this machine or in a pod. */
export function scriptCall(name: string, ...args: readonly string[]): Argv {
  return ['sh', '-c', scriptSource('hosts/scripts/kubernetes.sh'), 'kafka-recovery', name, ...args]
}
