import { useState } from 'react'
import { useKeyPresses } from '../terminal/use-keys.js'

/** The notice on the screen, and a function that sets it. A notice answers one key, and the next key removes it. */
export function useNotice(): readonly [notice: string | null, tell: (text: string) => void] {
  const [notice, setNotice] = useState<{ readonly text: string; readonly atMs: number } | null>(null)
  useKeyPresses(({ atMs }) => setNotice((shown) => (shown !== null && shown.atMs >= atMs ? shown : null)))
  return [notice?.text ?? null, (text) => setNotice({ text, atMs: performance.now() })]
}
