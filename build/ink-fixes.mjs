// Corrections of Ink 6, the last version that runs on Node.js 20. The build fails if one of them no longer applies.
// test/terminal/drawing.slow.test.ts shows each of them in a terminal.

/** Texts that a cache may hold. That is some frames of the largest screen. */
const CACHED_TEXTS = 2_000

export const INK_FIXES = [
  {
    // A frame ends with a line break, which the incremental renderer forgets. It draws each change one row too low.
    file: '/ink/build/log-update.js',
    what: /cursorUp\(previousVisible - 1\)/,
    instead: 'cursorUp(previousLines.length - 1)',
  },
  {
    // Ink keeps the size of every text that it has ever drawn, and a console shows new figures all night.
    file: '/ink/build/measure-text.js',
    what: /cache\.set\(/,
    instead: `if (cache.size >= ${CACHED_TEXTS}) cache.clear(); cache.set(`,
  },
  {
    // The same holds for wrapped texts. The console fits its lines itself, so few are wrapped.
    file: '/ink/build/wrap-text.js',
    what: /cache\[cacheKey\] = wrappedText;/,
    instead: '',
  },
  {
    // When a window shrinks, Ink would also erase the scrollback of the operator's shell.
    file: '/ink/build/ink.js',
    what: /ansiEscapes\.clearTerminal/,
    instead: 'ansiEscapes.eraseScreen + ansiEscapes.cursorTo(0, 0)',
  },
  {
    // With CI set in the environment, Ink draws nothing until it exits, even on a terminal.
    file: '/is-in-ci/index.js',
    what: /const isInCi = .*/,
    instead: 'const isInCi = false;',
  },
]
