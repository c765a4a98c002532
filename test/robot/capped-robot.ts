// This file is the entry of the bundle that low-caps.ts builds.

export { setters } from './cap-setters.js'
export { modelProgram } from './model-program.js'
export { runRobot } from './robot.js'
