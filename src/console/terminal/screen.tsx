import { Box, Text, useStdout, useWindowSize } from 'ink'
import { createContext, type ReactNode, useContext, useEffect, useState } from 'react'
import { type Look, LookContext } from './look.js'
import { HasKeyboard, Keyboard, useKeys } from './use-keys.js'

export interface Size {
  readonly width: number
  readonly height: number
}

/** The columns and rows that are available to the components inside this context. */
export const Room = createContext<Size>({ width: 79, height: 23 })

/** Counts how often the terminal was resized, or the app was resumed after Ctrl-Z. Both erase the screen. */
export const Redraws = createContext(0)

const SMALLEST = { columns: 60, rows: 20 }

/** A terminal rearranges its text when it is resized, so all is drawn again once the size has held for this long. */
const SETTLED_MS = 100

interface ScreenProps {
  readonly look: Look
  /** Ctrl-C works whatever is on the screen. */
  readonly onInterrupt: () => void
  readonly children: ReactNode
}

/** The root of a full-screen app: it follows the terminal's size, and reads its keys. */
export function Screen({ look, ...props }: ScreenProps) {
  return (
    <LookContext value={look}>
      <Keyboard>
        <Sized {...props} />
      </Keyboard>
    </LookContext>
  )
}

function Sized({ onInterrupt, children }: Omit<ScreenProps, 'look'>) {
  const { isSpoken } = useContext(LookContext)
  const { stdout, write } = useStdout()
  const [redraws, setRedraws] = useState(0)
  useKeys({ 'ctrl-c': onInterrupt })
  useEffect(() => {
    const onResize = () => setRedraws((before) => before + 1)
    stdout.on('resize', onResize)
    return () => void stdout.off('resize', onResize)
  }, [stdout])
  useEffect(() => {
    if (redraws === 0 || isSpoken) return undefined
    const timer = setTimeout(() => write('\x1b[2J\x1b[H'), SETTLED_MS)
    return () => clearTimeout(timer)
  }, [redraws, isSpoken, write])

  const { columns, rows } = useWindowSize()
  const fits = columns >= SMALLEST.columns && rows >= SMALLEST.rows
  // Leave the last row and column unused. Ink clears the screen for each frame that fills the last row, and its erasing
  // of a line also erases the last column.
  const room = { width: Math.max(columns, SMALLEST.columns) - 1, height: Math.max(rows, SMALLEST.rows) - 1 }
  return (
    <Redraws value={redraws}>
      {!fits && <Text>{`Too small: ${columns}x${rows}, needs ${SMALLEST.columns}x${SMALLEST.rows}.`}</Text>}
      <Area {...room} isShown={fits}>
        {children}
      </Area>
    </Redraws>
  )
}

/** A part of the screen. While it is hidden its components keep their state, and get no keys. */
export function Area(props: Size & { readonly isShown?: boolean; readonly children: ReactNode }) {
  const { width, height, isShown = true, children } = props
  const hasKeyboard = useContext(HasKeyboard) && isShown
  return (
    <Room value={{ width, height }}>
      <HasKeyboard value={hasKeyboard}>
        <Box display={isShown ? 'flex' : 'none'} flexDirection="column" flexShrink={0} width={width} height={height}>
          {children}
        </Box>
      </HasKeyboard>
    </Room>
  )
}
