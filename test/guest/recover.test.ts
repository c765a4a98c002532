import { afterAll, describe, expect, test } from 'vitest'
import { until } from '../real-brokers/harness/until.js'
import { startClients, untilHealthy } from './cluster.js'
import { DEPLOYMENTS, deploy, removeDeployments } from './deployments/all.js'
import { LONG_RECOVERY_FILE } from './deployments/kubernetes.js'
import { expectBestElected } from './election.js'
import { IS_KUBERNETES, inGuest, PATIENTLY } from './guest.js'
import { crash, crashLoop, powerLoss } from './incidents.js'
import { Operator } from './operator.js'

/** Neither a disk nor metadata may be given up. Node 1 can come up with the brief votes of the others, whose restart then ends the quorum. */
const RISKS = 'committedLoss,endQuorum,unread,unknownEpoch,contested,betterMissing,internalTopic'
const RECOVER = ['recover', '--yes', '--accept', RISKS]
/** After the program has finished, a node may still have to hear of the last change, and a helper container to exit. */
const SETTLING_MS = 60_000

/** Whether a Kafka process in the guest has the settings of a controller only. Its last argument names them. */
async function hasControllerOnly(): Promise<boolean> {
  const roles = await inGuest(
    'for pid in $(pidof java); do',
    '  grep -s ^process.roles "/proc/$pid/root$(tail -zn 1 /proc/$pid/cmdline)" || :',
    'done',
  )
  return roles.split('\n').includes('process.roles=controller')
}

async function expectRecovery(operator: Operator, topic: string, incident: () => Promise<void>): Promise<void> {
  const load = await startClients(topic)
  operator.note('Records flow, and the incident begins.')
  await incident()

  await operator.succeed(...RECOVER)
  await untilHealthy(SETTLING_MS)
  const verdict = await load.finish()
  const acknowledged = [...load.ledgers.values()].flatMap((ledger) => ledger.acknowledged).length
  operator.note(JSON.stringify({ acknowledged, ...verdict }))
  expect(verdict).toMatchObject({ missing: 0, moved: 0, duplicated: 0, outOfOrder: 0, unprocessed: 0 })
}

describe.each(DEPLOYMENTS.map((one) => [one.name, one] as const))('%s', (_, deployment) => {
  // A test that passes hands its cluster on, since a start takes minutes.
  let isHealthy = false
  afterAll(removeDeployments)

  /** Runs a test on a healthy cluster, whose deployment must be the same afterwards. */
  async function onCluster(name: string, body: (operator: Operator) => Promise<void>): Promise<void> {
    const operator = new Operator(deployment, name)
    if (!isHealthy) await deploy(deployment)
    isHealthy = false
    operator.note('The cluster is healthy.')
    const before = await deployment.describe()
    await body(operator)
    await expect.poll(deployment.describe, { timeout: SETTLING_MS, interval: PATIENTLY.everyMs }).toEqual(before)
    isHealthy = true
  }

  test('crash loop of one broker ends with every record', () =>
    onCluster('loop', async (operator) => {
      const healthyNodes = () => Promise.all([1, 3].map(deployment.processOf))
      const before = await healthyNodes()
      await expectRecovery(operator, 'loop', () => crashLoop(deployment))
      expect(await healthyNodes()).toEqual(before)
    }))

  if (IS_KUBERNETES) {
    test('election through forwarded ports keeps the longest log', () => onCluster('election', expectBestElected))

    test('log recovery that outlasts a probe ends with every record', () =>
      onCluster('probe', async (operator) => {
        const file = `${deployment.logDirOf(2)}/${LONG_RECOVERY_FILE}`
        const damage = [`install --owner 1000 /dev/null ${file}`]
        await expectRecovery(operator, 'probe', () => crash(deployment, { killed: [2], looping: [2], damage }))
        await inGuest(`rm ${file}`)
      }))
  }

  test('power loss of all nodes ends with every record', () =>
    onCluster('power', (operator) => expectRecovery(operator, 'power', () => powerLoss(deployment, 'power'))))

  test('killed run is finished with a fresh state folder', () =>
    onCluster('killed', (operator) =>
      expectRecovery(operator, 'killed', async () => {
        await powerLoss(deployment, 'killed')
        const first = operator.run(...RECOVER)
        // At this point the run has changed the deployment most.
        const probe = async () =>
          first.nodeChildProcess.exitCode !== null || (await hasControllerOnly()) ? { done: null } : { seen: 'none' }
        await until('a node to run as a controller only', probe, PATIENTLY)
        first.kill('SIGKILL')
        const { signal, all } = await first
        expect(signal, all).toBe('SIGKILL')
      }),
    ))
})
