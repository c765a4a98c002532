import { createContext, useContext } from 'react'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleModel } from '../model/console-model.js'

export const ConsoleContext = createContext<{ readonly model: ConsoleModel; readonly data: ConsoleData } | null>(null)

/** Returns the console's current data, and the model on which components call the operator's actions. */
export function useConsole() {
  const value = useContext(ConsoleContext)
  if (value === null) throw new TypeError('a component of the console is rendered outside its App')
  return value
}
