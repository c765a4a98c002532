import { readFileSync } from 'node:fs'
import type { Disks } from '../../../../src/hosts/disks.js'
import { localDisks } from '../../../../src/hosts/hosts.js'
import type { OwnUnit } from '../../../../src/hosts/own-unit.js'
import { prefixSupervisor } from '../../../../src/hosts/prefix.js'
import type { ChangeKind } from '../../../../src/hosts/supervisor.js'
import { withSystemd } from '../../../../src/hosts/supervisors/systemd/systemd.js'

/** Output of systemd 252. test/guest/systemd-units.test.ts records it with RECORD_UNITS=1. */
export const recorded = (name: string): string => readFileSync(new URL(`recorded/${name}.txt`, import.meta.url), 'utf8')

/** What the supervisor makes of a host that answers with `output`. */
export async function unitShowing(
  output: string,
  { isRequested = true, neighbours = [] as OwnUnit['neighbours'], overridden = [] as string[], file = '' } = {},
) {
  const supervisor = withSystemd(prefixSupervisor({ hostPrefix: ['ssh', '{host}'] }), isRequested)
  const found = { ownUnit: { name: 'kafka.service', neighbours } }
  const writes: string[] = []
  const disks = {
    ...localDisks,
    writerOf: () => ({ run: async (script: string) => writes.push(script) && { status: 0 } }),
    shellOf: () => ({ run: async () => ({ status: 0, output }) }),
    settingsOf: async () => ({ values: new Map(), file, overridden, found }),
  } as unknown as Disks
  const node = { broker: 1, host: 'one', logDir: null }
  return {
    disks,
    writes,
    state: await supervisor.stateOf(node, disks),
    plan: (kind: ChangeKind) => supervisor.plan(kind, node),
  }
}
