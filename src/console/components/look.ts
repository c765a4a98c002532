import { createContext, useContext } from 'react'
import type { Background } from '../../lib/text/terminal-colours.js'
import { type Glyphs, glyphsFor } from '../../views/layout/glyphs.js'
import type { TerminalProfile } from '../engine/terminal/profile.js'
import { type Theme, themeFor } from '../engine/terminal/theme.js'

/** How things look on this terminal. */
export interface Look {
  readonly profile: TerminalProfile
  readonly theme: Theme
  readonly glyphs: Glyphs
}

export function lookFor(profile: TerminalProfile, background: Background | null = null): Look {
  return { profile, theme: themeFor(profile, background), glyphs: glyphsFor(profile) }
}

const LookContext = createContext<Look>(
  lookFor({ colours: false, attributes: false, unicode: false, addressable: true, screenReader: false }),
)

/** Gives the look to everything inside; without it: plain ASCII. */
export const LookProvider = LookContext.Provider

export function useLook(): Look {
  return useContext(LookContext)
}
