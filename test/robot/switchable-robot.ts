// This file is the entry of the bundle that switches.ts builds. Only a recovery that runs in that bundle has the switches.

export { judge } from './judge.js'
export { modelProgram } from './model-program.js'
export { runRobot } from './robot.js'

/** The bundled rules and safeguards read this at each call. `disabled` is the name of one of them, or null. */
export const switches: { disabled: string | null } = { disabled: null }
