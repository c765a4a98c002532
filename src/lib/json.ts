/** Undefined: the text is not JSON. The parser's own message is never shown, because it quotes the text. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
