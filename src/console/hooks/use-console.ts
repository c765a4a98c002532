import { createContext, useContext } from 'react'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleModel } from '../model/console-model.js'

export const ConsoleContext = createContext<{ readonly model: ConsoleModel; readonly data: ConsoleData } | null>(null)

/** What is known of the cluster now, and the model that takes the operator's orders. */
export function useConsole() {
  const value = useContext(ConsoleContext)
  if (value === null) throw new TypeError('a component of the console is rendered outside its App')
  return value
}
