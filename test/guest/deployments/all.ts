import { untilHealthy } from '../cluster.js'
import { compose } from './compose.js'
import type { Deployment } from './deployment.js'
import { systemd } from './systemd.js'

export const DEPLOYMENTS = [systemd, compose]

export async function removeDeployments(): Promise<void> {
  for (const deployment of DEPLOYMENTS) await deployment.remove()
}

/** Replaces whichever deployment runs by a new, healthy one. */
export async function deploy(deployment: Deployment): Promise<void> {
  await removeDeployments()
  await deployment.create()
  await untilHealthy()
}
