import type { ChooseCluster, Deployment } from '../../hosts/supervisors/deployment.js'
import { givenHostSettings } from '../../kafka/config/host-settings.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { type ConnectionOptions, connectionWords } from '../../views/command-line.js'
import { ask } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'

/** A command may connect several times, and searches for its cluster only once. */
const deployments = new WeakMap<CommandContext, Deployment>()

/** A bare --docker is true until its cluster is found. */
type GivenOptions = Omit<ConnectionOptions, 'docker'> & { readonly docker?: string | true }

/** The cluster that --docker or --kubernetes means. Null if neither is given. */
export async function deploymentOf(context: CommandContext, options: GivenOptions): Promise<Deployment | null> {
  if ((options.docker ?? options.kubernetes) === undefined) return null
  const known = deployments.get(context)
  if (known !== undefined) return known
  noteWait(context, `Looking for the Kafka nodes in ${options.kubernetes === undefined ? 'Docker' : 'Kubernetes'}`)
  const found = await context.interruption.whileReading(find(options, (names, place) => choose(context, names, place)))
  deployments.set(context, found)
  if (typeof options.docker !== 'string')
    context.output.note(`using ${connectionWords(found.options).join(' ')}: ${found.containers.join(', ')}`)
  for (const warning of found.warnings) context.output.note(`warning: ${warning}`)
  return found
}

/** Names a wait that can take a minute on a loaded machine. A script gets no such line, so its errors stay one line. */
export function noteWait({ output }: CommandContext, work: string): void {
  if (output.stderrColumns !== null) output.note(`${work} ...`)
}

async function find(options: GivenOptions, chooseCluster: ChooseCluster): Promise<Deployment> {
  const { docker, kubernetes, kubeContext = null } = options
  if (kubernetes !== undefined) {
    const { findDeployment } = await import('../../hosts/supervisors/kubernetes/deployment.js')
    return findDeployment(kubernetes, kubeContext, givenHostSettings(options), chooseCluster)
  }
  const { findDeployment } = await import('../../hosts/supervisors/docker/deployment.js')
  return findDeployment(typeof docker === 'string' ? docker : null, givenHostSettings(options), chooseCluster)
}

async function choose(context: CommandContext, names: readonly string[], place: string): Promise<string | null> {
  if (!context.output.canAsk) return null
  const list = names.map((name, index) => `  ${index + 1}  ${terminalText(name)}\n`).join('')
  const answer = (await ask(context, `${place} has several Kafka clusters.\n${list}Type a number or a name: `)).trim()
  return names.includes(answer) ? answer : (names[Number(answer) - 1] ?? null)
}
