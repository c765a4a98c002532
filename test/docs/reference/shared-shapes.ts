import { type Field, isEnum, mapParts, namesIn, oneLine, partsOf, type Shape, SPREAD, wrapped } from './shape.js'

/** A shape that occurs twice gets a name if its text is longer than this. */
const NAMED_FROM = 110

/** Names for shapes that are short, or whose key would be a poor name. The first shape with exactly these keys or values gets each. */
const NAMES: Readonly<Record<string, string>> = {
  'topic partition': 'Partition',
  'from to epoch': 'Range',
  'down fenced unreachable up': 'BrokerState',
  'emptied gone intact readable': 'DiskState',
  'none partial whole': 'EpochCoverage',
  'held ready undecided waiting': 'Verdict',
  'marker record unreadable': 'RecordKind',
  'answersError brokerDown failed missing notAllowed notTold online': 'Standing',
  'clusterId from to choice': 'FormerRoute',
  'broker logEndOffset': 'LogEnd',
  'broker partitions': 'PartitionCount',
  'epoch offset': 'Position',
  'uid gid mode': 'Owner',
  'user host version': 'Author',
  'clusterId from to': 'Route',
  'known atLeast all allIn': 'Loss',
  'at brokers isOffline topic partition': 'LostPartition',
  'clusterId summary durationMs requests ordersLeft ordersReplaced openJournal outcome phases': 'Election',
  'clusterId summary durationMs requests ordersLeft ordersReplaced openJournal outcome phases plan endedAt by clusterName salvage':
    'Report',
  commands: 'RepairCommands',
  'api purpose version to batch timeoutMs allowReplicationFactorChange orders': 'ReorderRequest',
  'api purpose version to batch timeoutMs electionType partitions': 'ElectRequest',
  'kind offset epoch timestamp key value headers transaction internal': 'Record',
  'kind offset epoch timestamp marks': 'Marker',
  'kind offset epoch timestamp lastOffset reason': 'UnreadableBatch',
}

interface ShapePrinter {
  print(shape: Shape): string
  /** The definitions of the names that these shapes need, in alphabetical order. */
  definitions(shapes: readonly Shape[]): string[]
}

/** Each shape of a page, with a word for it. */
type Roots = readonly (readonly [string, Shape])[]

/** Prints shapes in TypeScript's notation. A named shape is printed as its name, and as `...Name` in an object with further keys. */
export function shapePrinter(roots: Roots): ShapePrinter {
  const shared = nameShapes(roots)
  const names = new Map([...shared].map(([name, shape]) => [identity(shape), name]))
  const bases = [...shared]
    .flatMap(([name, shape]) => (shape.kind === 'object' ? [{ name, fields: shape.fields.map(fieldIdentity) }] : []))
    // Other pairs of keys, such as an epoch and an offset, also meet by chance.
    .filter(({ name, fields }) => fields.length > 2 || name === 'Partition')
    .sort((a, b) => b.fields.length - a.fields.length)

  function withSpread(shape: Shape): Shape {
    if (shape.kind !== 'object') return shape
    const own = shape.fields.map(fieldIdentity)
    const base = bases.find(({ fields }) => fields.length < own.length && fields.every((field) => own.includes(field)))
    if (base === undefined) return shape
    const spread: Field = { key: SPREAD, isOptional: false, shape: { kind: 'plain', text: base.name } }
    return {
      ...shape,
      fields: [spread, ...shape.fields.filter((field) => !base.fields.includes(fieldIdentity(field)))],
    }
  }
  const body = (shape: Shape): Shape => mapParts(withSpread(shape), withNames)
  function withNames(shape: Shape): Shape {
    const name = names.get(identity(shape))
    return name === undefined ? body(shape) : { kind: 'plain', text: name }
  }
  return {
    print: (shape) => wrapped(withNames(shape), '', ''),
    definitions(shapes) {
      const needed = new Map<string, Shape>()
      const pending = shapes.map(withNames)
      for (const shape of pending) {
        pending.push(...partsOf(shape))
        const named = shape.kind === 'plain' && !needed.has(shape.text) && shared.get(shape.text)
        if (!named) continue
        needed.set(shape.text, body(named))
        pending.push(body(named))
      }
      return [...needed]
        .sort(([a], [b]) => a.localeCompare(b, 'en'))
        .map(([name, shape]) => wrapped(shape, `${name} = `, ''))
    },
  }
}

/** Names the shapes of `NAMES`, and each long one that recurs after the key at which it first occurs. */
function nameShapes(roots: Roots): Map<string, Shape> {
  const shared = new Map<string, Shape>()
  const seen = new Map<string, { readonly shape: Shape; path: readonly string[]; uses: number }>()
  const visit = (shape: Shape, path: readonly string[]): void => {
    const entry = seen.get(identity(shape))
    if (entry !== undefined) {
      entry.uses += 1
      if (entry.path.length === 1 && path.length > 1) entry.path = path
      return
    }
    if (shape.kind === 'object' || isEnum(shape)) seen.set(identity(shape), { shape, path, uses: 1 })
    if (shape.kind === 'object') for (const field of shape.fields) visit(field.shape, [...path, field.key])
    else for (const part of partsOf(shape)) visit(part, path)
  }
  for (const [word, shape] of roots) visit(shape, [word])

  for (const [id, { shape }] of seen) {
    const name = NAMES[namesIn(shape).join(' ')]
    if (name === undefined || shared.has(name)) continue
    shared.set(name, shape)
    seen.delete(id)
  }
  const recurring = [...seen.values()].filter(
    ({ shape, path, uses }) => uses > 1 && path.length > 1 && oneLine(shape).length > NAMED_FROM,
  )
  for (const { shape, path } of recurring) {
    const isAmbiguous = recurring.some((other) => other.shape !== shape && other.path.at(-1) === path.at(-1))
    const base = path
      .slice(isAmbiguous || isEnum(shape) ? -2 : -1)
      .map(typeName)
      .join('')
    let name = base
    for (let number = 2; shared.has(name); number += 1) name = `${base}${number}`
    shared.set(name, shape)
  }
  return shared
}

/** Equal for objects that differ only in the order of their own keys. */
function identity(shape: Shape): string {
  return shape.kind === 'object' ? shape.fields.map(fieldIdentity).sort().join() : oneLine(shape)
}

function fieldIdentity(field: Field): string {
  return oneLine({ kind: 'object', fields: [field] })
}

/** `unreadDisks` becomes `UnreadDisk`, and `salvage-take` becomes `SalvageTake`. */
function typeName(word: string): string {
  return word.replace(/(?:^|\W+)(\w)/g, (_, letter) => letter.toUpperCase()).replace(/(?<![su])s$|\W/g, '')
}
