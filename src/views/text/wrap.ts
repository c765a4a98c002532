import { displayWidth } from '../../lib/text/display-width.js'

/**
 * A line in lines of at most `width` columns, broken at spaces; what follows is indented by two more than the line. A word
 * that is longer (a name, a path) stays whole: the terminal breaks it, and it can still be copied.
 * @param broken what ends a line that goes on; within `width`
 */
export function wrapLine(line: string, width: number, broken = ''): string[] {
  if (displayWidth(line) <= width) return [line]
  const indent = ' '.repeat(line.length - line.trimStart().length + 2)
  const lines: string[] = []
  let current = ''
  for (const { 0: piece, 1: gap = '', 2: word = '', index } of line.matchAll(/( *)([^ ]+)/g)) {
    const isLast = index + piece.length === line.length
    if (current === '' || displayWidth(current + piece + (isLast ? '' : broken)) <= width) current += gap + word
    else {
      lines.push(current + broken)
      current = indent + word
    }
  }
  return [...lines, current]
}
