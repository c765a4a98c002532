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
/** A shape that occurs twice on a page gets a name if its text is longer than this. */
const NAMED_FROM = 110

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

interface ShapePrinter {
  print(shape: Shape): string
  /** The definitions of the names that `print` uses. */
  shared(): string
}

/**
 * Prints the shapes of one page in TypeScript's notation. A long shape that recurs is printed once, and named after the
 * key at which it first occurs. `roots` pairs each shape with a word for it.
 */
export function shapePrinter(roots: readonly (readonly [string, Shape])[]): ShapePrinter {
  const seen = new Map<string, { readonly shape: Shape; readonly path: readonly string[]; uses: number }>()
  const visit = (shape: Shape, path: readonly string[]): void => {
    const text = oneLine(shape)
    if (text.length > NAMED_FROM && path.length > 1 && (shape.kind === 'object' || isEnum(shape))) {
      const entry = seen.get(text) ?? { shape, path, uses: 0 }
      seen.set(text, entry)
      entry.uses += 1
      if (entry.uses > 1) return
    }
    if (shape.kind === 'object') for (const field of shape.fields) visit(field.shape, [...path, field.key])
    else for (const part of partsOf(shape)) visit(part, path)
  }
  for (const [word, shape] of roots) visit(shape, [word])

  const recurring = [...seen].filter(([, { uses }]) => uses > 1)
  const names = new Map<string, string>()
  const shared = new Map<string, Shape>()
  for (const [text, { shape, path }] of recurring) {
    const isAmbiguous = recurring.some(([other, entry]) => other !== text && entry.path.at(-1) === path.at(-1))
    const base = path
      .slice(isAmbiguous || isEnum(shape) ? -2 : -1)
      .map(typeName)
      .join('')
    let name = base
    for (let number = 2; shared.has(name); number += 1) name = `${base}${number}`
    names.set(text, name)
    shared.set(name, shape)
  }
  const withNames = (shape: Shape): Shape => {
    const name = names.get(oneLine(shape))
    return name === undefined ? mapParts(shape, withNames) : { kind: 'plain', text: name }
  }
  return {
    print: (shape) => wrapped(mapParts(shape, withNames), '', ''),
    shared: () =>
      [...shared]
        .sort(([a], [b]) => a.localeCompare(b, 'en'))
        .map(([name, shape]) => wrapped(mapParts(shape, withNames), `${name} = `, ''))
        .join('\n'),
  }
}

/** `unreadDisks` becomes `UnreadDisk`, and `salvage-take` becomes `SalvageTake`. */
function typeName(word: string): string {
  return word.replace(/(?:^|\W+)(\w)/g, (_, letter) => letter.toUpperCase()).replace(/(?<![su])s$|\W/g, '')
}

function isEnum(shape: Shape): boolean {
  return shape.kind === 'union' && shape.items.every(({ kind }) => kind === 'plain')
}

function partsOf(shape: Shape): readonly Shape[] {
  if (shape.kind === 'object') return shape.fields.map((field) => field.shape)
  return shape.kind === 'plain' ? [] : shape.kind === 'list' ? [shape.of] : shape.items
}

function mapParts(shape: Shape, change: (part: Shape) => Shape): Shape {
  if (shape.kind === 'object')
    return { ...shape, fields: shape.fields.map((field) => ({ ...field, shape: change(field.shape) })) }
  if (shape.kind === 'list') return { ...shape, of: change(shape.of) }
  return shape.kind === 'plain' ? shape : { ...shape, items: shape.items.map(change) }
}

function label({ key, isOptional }: Field): string {
  return `${key}${isOptional ? '?' : ''}: `
}

function oneLine(shape: Shape): string {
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
function wrapped(shape: Shape, before: string, indent: string): string {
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
