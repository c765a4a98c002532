import type { Deployment } from '../../hosts/supervisors/docker/deployment.js'
import { givenHostSettings } from '../../kafka/config/host-settings.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { ask } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'

/** A command may connect several times, and searches Docker only once. */
const deployments = new WeakMap<CommandContext, Deployment>()

/** The cluster that --docker means. @param name its value, or null if it was given without one */
export async function deploymentOf(
  context: CommandContext,
  name: string | null,
  options: ConnectionOptions,
): Promise<Deployment> {
  const known = deployments.get(context)
  if (known !== undefined) return known
  const { findDeployment } = await import('../../hosts/supervisors/docker/deployment.js')
  const found = await context.interruption.whileReading(
    findDeployment(name, givenHostSettings(options), (names) => choose(context, names)),
  )
  deployments.set(context, found)
  if (name === null) context.output.note(`using --docker ${found.name}: ${found.containers.join(', ')}`)
  for (const warning of found.warnings) context.output.note(`warning: ${warning}`)
  return found
}

async function choose(context: CommandContext, names: readonly string[]): Promise<string | null> {
  if (!context.output.canAsk) return null
  const list = names.map((name, index) => `  ${index + 1}  ${terminalText(name)}\n`).join('')
  const answer = (await ask(context, `Docker has several Kafka clusters.\n${list}Type a number or a name: `)).trim()
  return names.includes(answer) ? answer : (names[Number(answer) - 1] ?? null)
}
