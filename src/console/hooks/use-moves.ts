import { useRef } from 'react'
import { useKeys } from '../terminal/use-keys.js'

/**
 * A held page key turns at most one page in this time. Each page redraws the screen, and a slow line would otherwise
 * go on showing old pages long after the key is released.
 */
const PAGE_MS = 160

/**
 * The keys that move through rows. `move` gets their distance, which is infinite for Home and End.
 * `hasLetters` false: j and k belong to a line of text.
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
