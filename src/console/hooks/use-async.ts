import { useEffect, useRef, useState } from 'react'
import { errorText } from '../../lib/text/error-text.js'

export interface Loaded<Value> {
  /** The newest result. It stays while the next one is being worked out. Null: there is none yet. */
  readonly value: Value | null
  readonly problem: string | null
}

/** Runs `load` whenever it changes, one call at a time. A queued call is skipped if `load` has changed again. */
export function useAsync<Value>(load: () => Promise<Value>): Loaded<Value> {
  const [loaded, setLoaded] = useState<Loaded<Value>>({ value: null, problem: null })
  const previous = useRef(Promise.resolve())
  useEffect(() => {
    let isWanted = true
    previous.current = previous.current.then(async () => {
      try {
        if (isWanted) setLoaded({ value: await load(), problem: null })
      } catch (error) {
        setLoaded({ value: null, problem: errorText(error) })
      }
    })
    return () => {
      isWanted = false
    }
  }, [load])
  return loaded
}
