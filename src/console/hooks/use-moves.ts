import { useRef } from 'react'
import { useKeys } from '../terminal/use-keys.js'

/**
 * A page key that is held down turns at most one page in this time. Each page redraws the screen, and a slow connection
 * would otherwise go on showing old pages long after the key is released.
 */
const PAGE_MS = 160

/**
 * Binds the keys that move through rows. `move` gets the distance in rows, which is infinite for Home and End. Pass
 * false for `hasLetters` while j and k are typed into a text field.
 */
export function useMoves(move: (rows: number) => void, pageRows: number, hasLetters = true): void {
  const turnedMs = useRef(Number.NEGATIVE_INFINITY)
  const turn = (rows: number) => (): void => {
    if (performance.now() - turnedMs.current < PAGE_MS) return
    turnedMs.current = performance.now()
    move(rows)
  }
  const [up, down] = [() => move(-1), () => move(1)]
  useKeys({
    up,
    down,
    ...(hasLetters && { k: up, j: down }),
    pageup: turn(-pageRows),
    pagedown: turn(pageRows),
    home: () => move(Number.NEGATIVE_INFINITY),
    end: () => move(Number.POSITIVE_INFINITY),
  })
}
