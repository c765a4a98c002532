import { untilHealthy } from '../cluster.js'
import { IS_KUBERNETES } from '../guest.js'
import { compose } from './compose.js'
import type { Deployment } from './deployment.js'
import { kubernetes } from './kubernetes.js'
import { systemd } from './systemd.js'

export const DEPLOYMENTS = IS_KUBERNETES ? [kubernetes] : [systemd, compose]

export async function removeDeployments(): Promise<void> {
  for (const deployment of DEPLOYMENTS) await deployment.remove()
}

/** Replaces whichever deployment runs by a new, healthy one. */
export async function deploy(deployment: Deployment): Promise<void> {
  await removeDeployments()
  await deployment.create()
  await untilHealthy()
}
