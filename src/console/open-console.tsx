import type { Document } from '../views/document.js'
import { App } from './app.js'
import type { Place } from './model/console-data.js'
import { ConsoleModel } from './model/console-model.js'
import { farewellOf } from './model/farewell.js'
import type { ConsoleServices } from './model/services.js'
import { lookOf } from './terminal/look.js'
import { type AppEnd, runFullScreen } from './terminal/terminal.js'

/** A screen reader speaks every change, so changes that the operator did not cause are shown at most this often. */
const SPOKEN_QUIET_MS = 10_000

/** Opens the console. Resolves once the operator has quit and running work has stopped, with the text to print then. */
export async function openConsole(
  place: Place,
  services: ConsoleServices,
  ascii: boolean,
): Promise<AppEnd & { readonly farewell: Document }> {
  const look = lookOf(process.env, ascii)
  const model = new ConsoleModel(place, services, look.isSpoken ? SPOKEN_QUIET_MS : undefined)
  const end = await runFullScreen(look, (terminal) => <App model={model} look={look} terminal={terminal} />)
  await model.close()
  return { ...end, farewell: farewellOf(model.current()) }
}
