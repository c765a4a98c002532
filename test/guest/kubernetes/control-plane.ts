import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { CACHE } from '../guest.js'

const SCRIPT = fileURLToPath(new URL('control-plane.sh', import.meta.url))
const PORT = 18443

export const PROGRAMS = join(CACHE, 'kubernetes')
/** The folder of the control plane that has no node. Its pods never run, and tests report their status. */
export const CONTROL_PLANE = join(CACHE, 'control-plane')
/** The folder of the control plane whose node is the guest. */
export const GUEST_CONTROL_PLANE = join(CACHE, 'run-kubernetes', 'control-plane')

/** The tests attach to a control plane that runs, and leave it running. They stop one that they have started. */
export default async function setup(): Promise<(() => Promise<void>) | undefined> {
  const { failed } = await execa(SCRIPT, ['runs', CONTROL_PLANE], { reject: false })
  if (!failed) return undefined
  await execa(SCRIPT, ['up', PROGRAMS, CONTROL_PLANE, String(PORT)])
  return async () => void (await execa(SCRIPT, ['down', CONTROL_PLANE]))
}
