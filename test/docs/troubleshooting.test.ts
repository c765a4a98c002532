import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { textsBelow } from './words/source-texts.js'

/** The messages in the first column of each table. */
function messagesOf(page: string): string[] {
  const cells = page.match(/^\| `[^|]*/gm) ?? []
  return cells.flatMap((cell) => Array.from(cell.matchAll(/`([^`]+)`/g), ([, message = '']) => message))
}

const printed = textsBelow('src').texts.map(({ text }) => text)

/** The page writes a placeholder as an ellipsis, and `textsBelow` as a brace. Comments do not count. */
const isPrinted = (message: string): boolean => printed.some((text) => text.includes(message.replaceAll('…', '}')))

it('every message of the troubleshooting page is a text of the program', () => {
  const messages = messagesOf(readFileSync('docs/troubleshooting.md', 'utf8'))
  expect(messages.length).toBeGreaterThan(25)
  expect(messages.filter((message) => !isPrinted(message))).toEqual([])
})

it('a message that the program does not have is noticed', () => {
  const page = '| message | do |\n| --- | --- |\n| `clock skew`, `the moon is … full` | Run `check`. |\n'
  expect(messagesOf(page).filter((message) => !isPrinted(message))).toEqual(['the moon is … full'])
})
