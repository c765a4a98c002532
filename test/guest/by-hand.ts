import { test } from 'vitest'
import { startClients } from './cluster.js'
import { DEPLOYMENTS, deploy, removeDeployments } from './deployments/all.js'
import { bootGuest, stopGuest } from './guest.js'
import { crashLoop, powerLoss } from './incidents.js'

const TOPIC = 'orders'
const INCIDENTS = { 'crash-loop': crashLoop, 'power-loss': powerLoss }

/** The values of GUEST for `npm run guest`, and what each does to a booted guest. */
const ACTIONS = new Map([
  ['up', async () => {}],
  ['empty', removeDeployments],
  ['down', stopGuest],
])
for (const deployment of DEPLOYMENTS) {
  ACTIONS.set(deployment.name, () => deploy(deployment))
  for (const [name, incident] of Object.entries(INCIDENTS)) {
    ACTIONS.set(`${deployment.name}/${name}`, async () => {
      await deploy(deployment)
      await startClients(TOPIC)
      await incident(deployment, TOPIC)
    })
  }
}

const wanted = process.env.GUEST ?? 'up'

test(`guest: ${wanted}`, { timeout: 1_800_000 }, async () => {
  const action = ACTIONS.get(wanted)
  if (action === undefined) throw new Error(`GUEST must be one of: ${[...ACTIONS.keys()].join(', ')}`)
  if (wanted !== 'down') await bootGuest()
  await action()
})
