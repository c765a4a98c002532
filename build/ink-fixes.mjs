// Corrections of Ink. The build fails if one of them no longer applies.

export const INK_FIXES = [
  {
    // Ink holds back all input until a paste ends. If the closing mark was lost, Ctrl-C could never end the console.
    file: '/ink/build/input-parser.js',
    what: /if \(endIndex === -1\) \{/,
    instead: "$& if (input.endsWith('\\x03')) return { events: [...events, '\\x03'], pending: '' };",
  },
  // With DEV=true in the environment, Ink would look for React's developer tools, and for a package.json beside itself.
  ...['/ink/build/reconciler.js', '/ink/build/ink.js'].map((file) => ({
    file,
    what: /process\.env\['DEV'\] === 'true'/g,
    instead: 'false',
  })),
]
