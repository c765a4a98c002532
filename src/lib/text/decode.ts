/** The text of a file that a user saved: UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. */
export { legacyHookDecode as decodeText } from '@exodus/bytes/encoding-lite.js'
