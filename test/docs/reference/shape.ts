/** The form of a JSON value. */
export type Shape =
  | { readonly kind: 'plain'; readonly text: string }
  | { readonly kind: 'list'; readonly of: Shape }
  | { readonly kind: 'tuple' | 'union'; readonly items: readonly Shape[] }
  | { readonly kind: 'object'; readonly fields: readonly Field[] }

export interface Field {
  readonly key: string
  readonly isOptional: boolean
  readonly shape: Shape
}

const WIDTH = 116
/** The key of a field that stands for all keys of a named shape. */
export const SPREAD = '...'

/** Without duplicates, and with `null` last. */
export function unionOf(members: readonly Shape[]): Shape {
  const byText = new Map(members.map((shape) => [oneLine(shape), shape]))
  if (byText.has('true') && byText.has('false')) {
    byText.delete('true')
    byText.set('false', { kind: 'plain', text: 'boolean' })
  }
  const items = [...byText.values()].sort((a, b) => Number(oneLine(a) === 'null') - Number(oneLine(b) === 'null'))
  return items.length === 1 && items[0] !== undefined ? items[0] : { kind: 'union', items }
}

/** The keys of an object, or the values of a union of strings. */
export function namesIn(shape: Shape): string[] {
  if (shape.kind === 'object') return shape.fields.map(({ key }) => key)
  return shape.kind === 'plain' ? [shape.text.replaceAll('"', '')] : partsOf(shape).flatMap(namesIn)
}

export function isEnum(shape: Shape): boolean {
  return shape.kind === 'union' && shape.items.every(({ kind }) => kind === 'plain')
}

export function partsOf(shape: Shape): readonly Shape[] {
  if (shape.kind === 'object') return shape.fields.map((field) => field.shape)
  return shape.kind === 'plain' ? [] : shape.kind === 'list' ? [shape.of] : shape.items
}

export function mapParts(shape: Shape, change: (part: Shape) => Shape): Shape {
  if (shape.kind === 'object')
    return { ...shape, fields: shape.fields.map((field) => ({ ...field, shape: change(field.shape) })) }
  if (shape.kind === 'list') return { ...shape, of: change(shape.of) }
  return shape.kind === 'plain' ? shape : { ...shape, items: shape.items.map(change) }
}

function label({ key, isOptional }: Field): string {
  return key === SPREAD ? key : `${key}${isOptional ? '?' : ''}: `
}

export function oneLine(shape: Shape): string {
  switch (shape.kind) {
    case 'plain':
      return shape.text
    case 'list':
      return shape.of.kind === 'union' ? `(${oneLine(shape.of)})[]` : `${oneLine(shape.of)}[]`
    case 'tuple':
      return `[${shape.items.map(oneLine).join(', ')}]`
    case 'union':
      return shape.items.map(oneLine).join(' | ')
    case 'object':
      return `{ ${shape.fields.map((field) => label(field) + oneLine(field.shape)).join(', ')} }`
  }
}

/** `before` and the shape, as whole lines that begin with `indent`. */
export function wrapped(shape: Shape, before: string, indent: string): string {
  const line = indent + before + oneLine(shape)
  const inner = `${indent}  `
  if (line.length <= WIDTH || shape.kind === 'plain' || shape.kind === 'tuple') return line
  if (shape.kind === 'list') {
    return shape.of.kind === 'union'
      ? `${wrapped(shape.of, `${before}(`, indent)})[]`
      : `${wrapped(shape.of, before, indent)}[]`
  }
  if (shape.kind === 'object') {
    const fields = shape.fields.map((field) => `${wrapped(field.shape, label(field), inner)},`)
    return `${indent}${before}{\n${packed(fields)}\n${indent}}`
  }
  const [first, second] = shape.items
  if (shape.items.length === 2 && first && second?.kind === 'plain')
    return `${wrapped(first, before, indent)} | ${second.text}`
  const members = shape.items.map((item) => wrapped(item, '| ', inner))
  return `${(indent + before).trimEnd()}\n${isEnum(shape) ? packed(members) : members.join('\n')}`.replace(/^\n/, '')
}

/** Joins neighbouring one-line parts as far as a line has room. */
function packed(parts: readonly string[]): string {
  const lines: string[] = []
  for (const part of parts) {
    const joined = `${lines.at(-1)} ${part.trimStart()}`
    if (lines.length > 0 && joined.length <= WIDTH && !joined.includes('\n')) lines[lines.length - 1] = joined
    else lines.push(part)
  }
  return lines.join('\n')
}
