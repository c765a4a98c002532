import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { Hosts } from '../../../src/hosts/hosts.js'
import type { ChangeKind } from '../../../src/hosts/supervisor.js'
import { findDeployment } from '../../../src/hosts/supervisors/kubernetes/deployment.js'

/**
 * One run of the program, which knows only what the namespace shows.
 * @param meanwhile is called whenever a change has to wait
 */
export async function newRun(namespace: string, meanwhile: (text: string) => Promise<unknown> = () => sleep(1_000)) {
  const { supervisor } = await findDeployment(namespace, null, {}, () => Promise.reject(new Error('several clusters')))
  const hosts = new Hosts(null, false, null, supervisor)
  onTestFinished(() => hosts.close())
  const plan = (kind: ChangeKind, broker: number) => supervisor.plan(kind, { broker, host: null, logDir: null })
  return {
    hosts,
    plan,
    async stateOf(broker: number) {
      const state = await hosts.disks().stateOf(broker)
      return { ...state!, kinds: state!.marks.map(({ kind }) => kind) }
    },
    async change(kind: ChangeKind, broker: number): Promise<void> {
      const planned = plan(kind, broker)
      if (planned === null || typeof planned === 'string') throw new Error(`refused: ${planned}`)
      await planned.perform({
        disks: hosts.disks(),
        run: () => Promise.reject(new Error('no command is expected')),
        async waitFor(check) {
          for (let pending = await check(); pending !== null; pending = await check()) await meanwhile(pending.text)
        },
      })
    },
  }
}
