import { type Key, useInput, usePaste } from 'ink'
import {
  createContext,
  type ReactNode,
  useCallback,
  useContext,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useRef,
  useState,
} from 'react'
import type { KeyName } from './keys.js'

export interface KeyPress {
  /** A `KeyName`, another character, or `paste`. */
  readonly name: string
  /** The text that the key or the paste adds to a text field. */
  readonly text: string
  /** When it was read, by `performance.now()`. */
  readonly atMs: number
}

type Listener = (press: KeyPress) => void

const Listeners = createContext(new Set<Listener>())

/** False below a dialog, and wherever else the components are not on the screen. */
export const HasKeyboard = createContext(true)

/** Input that is longer than this cannot have been typed. It is a paste in a terminal that does not mark pastes. */
const MOST_TYPED = 64

/**
 * Hands Ink's input to the components, one key for each render.
 *
 * Ink reports all characters of one read as one input, and over SSH that is often several keys. A key has to act on what
 * the one before it has changed. Example: "jl" arrives at once, and `l` is meant for the row that `j` selects.
 */
export function Keyboard({ children }: { readonly children: ReactNode }) {
  const [listeners] = useState(() => new Set<Listener>())
  const [delivered, setDelivered] = useState<KeyPress | null>(null)
  const { current: state } = useRef({ waiting: [] as KeyPress[], isRendering: false })

  const deliver = useCallback(() => {
    const press = state.waiting.shift()
    state.isRendering = press !== undefined
    if (press === undefined) return
    for (const listener of [...listeners]) listener(press)
    setDelivered(press)
  }, [state, listeners])

  useEffect(() => {
    if (delivered === null) return undefined
    const next = setImmediate(deliver)
    return () => clearImmediate(next)
  }, [delivered, deliver])

  const receive = (presses: readonly KeyPress[]): void => {
    state.waiting.push(...presses)
    if (!state.isRendering) deliver()
  }
  const paste = (text: string): void => receive([press('paste', printable(text))])
  usePaste(paste)
  useInput((input, key) => (input.length > MOST_TYPED ? paste(input) : receive(pressesOf(input, key))))
  return <Listeners value={listeners}>{children}</Listeners>
}

const press = (name: string, text = ''): KeyPress => ({ name, text, atMs: performance.now() })

const printable = (text: string): string => text.replace(/\p{Cc}/gu, '')

const NAMED: readonly (readonly [keyof Key, KeyName])[] = [
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
  ['return', 'enter'],
  ['escape', 'esc'],
  ['tab', 'tab'],
  ['backspace', 'backspace'],
  // A text field has no cursor, so Delete has nothing else to remove.
  ['delete', 'backspace'],
]

/** The keys that Ink leaves unnamed within a longer input. */
const CONTROLS: Readonly<Record<string, KeyName>> = {
  '\r': 'enter',
  '\n': 'enter',
  '\t': 'tab',
  '\x15': 'ctrl-u',
}

function pressesOf(input: string, key: Key): KeyPress[] {
  const named = NAMED.find(([flag]) => key[flag])
  if (named !== undefined) return [press(named[1])]
  if (key.ctrl) return [press(`ctrl-${input}`)]
  const typed = [...input].map((one) => press(one === ' ' ? 'space' : (CONTROLS[one] ?? one), printable(one)))
  // Esc and a quick second key arrive like that key with Alt.
  return key.meta ? [press('esc'), ...typed] : typed
}

/** Calls the listener with every key and paste, while the component has the keyboard. */
export function useKeyPresses(listener: Listener, isActive = true): void {
  const listeners = useContext(Listeners)
  const isListening = useContext(HasKeyboard) && isActive
  const onPress = useEffectEvent(listener)
  useLayoutEffect(() => {
    if (!isListening) return undefined
    const own: Listener = (pressed) => onPress(pressed)
    listeners.add(own)
    return () => void listeners.delete(own)
  }, [listeners, isListening])
}

export type KeyHandlers = { readonly [Name in KeyName]?: (() => void) | undefined }

export function useKeys(handlers: KeyHandlers, isActive = true): void {
  useKeyPresses(({ name }) => handlers[name as KeyName]?.(), isActive)
}
