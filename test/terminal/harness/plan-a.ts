import { readyToElect } from './ready-to-elect.js'
import type { ScreenProgram } from './screen-program.js'
import { acknowledge, type SimulatedConsoles } from './simulated-console.js'

/** The ready partitions on the Plan screen. */
export async function planA(screen: ScreenProgram, elect = 13): Promise<void> {
  await screen.waitFor(readyToElect(13))
  screen.send('a')
  await screen.waitFor(`${elect} to elect`)
}

/** Up to the question with the last word; nothing but that is missing. */
export async function upToConfirmation(_started: SimulatedConsoles, screen: ScreenProgram): Promise<string> {
  await planA(screen)
  screen.send('a')
  const text = 'elect 13 partitions'
  await acknowledge(screen, text)
  return text
}
