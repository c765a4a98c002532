const forWindows = (text: string): string => `\uFEFF${text.replaceAll('\n', '\r\n')}`

/** The bytes that editors and shells write for a text. */
export const SAVED_AS: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 from Notepad': (text) => Buffer.from(forWindows(text)),
  'UTF-16 from PowerShell': (text) => Buffer.from(forWindows(text), 'utf16le'),
  'big-endian UTF-16': (text) => Buffer.from(forWindows(text), 'utf16le').swap16(),
}
