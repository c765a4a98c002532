import { isDeepStrictEqual } from 'node:util'
import { brokerLists } from '../../../lib/shared-lists.js'
import type { Slices } from '../../../lib/slices.js'
import { ByteReader, ByteWriter, MalformedMessageError } from './bytes.js'
import { structReader } from './struct-reader.js'
import type { Fields, WireShape } from './types.js'
import {
  bytesCodec,
  type Context,
  checkedLength,
  lengthCodec,
  nullRefused,
  type OnUnsupportedField,
  stringCodec,
  type TypeCodec,
  valueCodec,
} from './value-codecs.js'

export interface Codec {
  encode(value: unknown): Buffer
  decode(buffer: Buffer): unknown
  /** Like `decode`, but yields to the event loop, since the metadata of 200,000 partitions takes about 300 ms. */
  decodeInSlices(buffer: Buffer, slices: Slices): Promise<unknown>
}

/** Compiles a message's schema for one version. rpc.ts caches the result. */
export function compileStruct(
  fields: Fields,
  version: number,
  flexible: boolean,
  onUnsupported: OnUnsupportedField,
): Codec {
  const body = structCodec(fields, { version, flexible, onUnsupported })
  const whole = (reader: ByteReader, value: unknown) => {
    if (reader.remaining > 0) {
      throw new MalformedMessageError(`${reader.remaining} bytes are left over behind the message`)
    }
    return value
  }
  return {
    encode(value) {
      const writer = new ByteWriter()
      body.write(writer, value)
      return writer.toBuffer()
    },
    decode(buffer) {
      const reader = new ByteReader(buffer)
      return whole(reader, body.read(reader))
    },
    async decodeInSlices(buffer, slices) {
      const reader = new ByteReader(buffer)
      return whole(reader, await readSliced(body, reader, slices, ARRAYS_IN_SLICES))
    },
  }
}

/** How many levels of nested arrays are decoded in slices: topics, and their partitions. */
const ARRAYS_IN_SLICES = 2
const ELEMENTS_BETWEEN_CLOCK_CHECKS = 64

function readSliced(codec: TypeCodec, reader: ByteReader, slices: Slices, levels: number): unknown {
  return levels === 0 || codec.readInSlices === undefined
    ? codec.read(reader)
    : codec.readInSlices(reader, slices, levels)
}

function typeCodec(type: WireShape, context: Context): TypeCodec {
  switch (type.kind) {
    case 'array':
      return arrayCodec(type, context, false)
    case 'struct':
      return structCodec(type.fields, context)
    case 'nullable':
      return nullableCodec(type, context)
    default:
      return valueCodec(type.kind, context)
  }
}

function nullableCodec(type: WireShape & { kind: 'nullable' }, context: Context): TypeCodec {
  const allowed = context.version >= type.nullableFrom
  switch (type.of.kind) {
    case 'string':
      return stringCodec(context, allowed)
    case 'bytes':
      return bytesCodec(context, allowed)
    case 'array':
      return arrayCodec(type.of, context, allowed)
    case 'struct': {
      if (!allowed) return structCodec(type.of.fields, context)
      // A nullable struct is preceded by one byte: -1 for null, else 1 (KIP-893).
      const inner = structCodec(type.of.fields, context)
      return {
        read: (r) => (r.int8() < 0 ? null : inner.read(r)),
        write(w, v) {
          w.int8(v === null ? -1 : 1)
          if (v !== null) inner.write(w, v)
        },
      }
    }
    default:
      throw new RangeError(`the protocol has no nullable ${type.of.kind}`)
  }
}

const MAX_PREALLOCATED_ELEMENTS = 16

function arrayCodec(type: WireShape & { kind: 'array' }, context: Context, nullAllowed: boolean): TypeCodec {
  const length = lengthCodec(context.flexible, 'int32')
  const element = typeCodec(type.of, context)
  const shared = type.shared === true
  const counted = type.of.kind === 'struct'
  const readLength = (r: ByteReader) => {
    const n = checkedLength(length.read(r), nullAllowed, r.remaining, 'an array')
    if (counted && n > 0) r.structures(n)
    return n
  }
  return {
    read(r) {
      const n = readLength(r)
      if (n === -1) return null
      // A growing array reserves room for 17 elements, but most arrays are replica lists of three, so small ones get
      // their exact size. Larger ones grow as they are read, because the claimed length may be false.
      if (n > MAX_PREALLOCATED_ELEMENTS) {
        const values: unknown[] = []
        for (let i = 0; i < n; i++) values.push(element.read(r))
        return values
      }
      const values = new Array<unknown>(n)
      for (let i = 0; i < n; i++) values[i] = element.read(r)
      return shared ? brokerLists.of(values as number[]) : values
    },
    async readInSlices(r, slices, levels) {
      const n = readLength(r)
      if (n === -1) return null
      const values: unknown[] = []
      for (let i = 0; i < n; i++) {
        const value = readSliced(element, r, slices, levels - 1)
        values.push(value instanceof Promise ? await value : value)
        const checksClock = levels > 1 || i % ELEMENTS_BETWEEN_CLOCK_CHECKS === 0
        if (checksClock && slices.due()) await slices.pause()
      }
      return values
    },
    write(w, v) {
      if (v === null) {
        if (!nullAllowed) nullRefused('array')
        length.write(w, -1)
        return
      }
      const values = v as readonly unknown[]
      length.write(w, values.length)
      for (const value of values) element.write(w, value)
    },
  }
}

interface NamedField {
  readonly name: string
  readonly codec: TypeCodec
  readonly optional: boolean
  readonly fallback: unknown
}
interface AbsentField {
  readonly name: string
  readonly fallback: unknown
}

function structCodec(fields: Fields, context: Context): TypeCodec {
  const { version, flexible, onUnsupported } = context
  const plain: NamedField[] = []
  const taggedFields = new Map<number, NamedField>()
  const absent: AbsentField[] = []
  for (const [name, field] of Object.entries(fields)) {
    if (field.kind !== 'versioned') {
      plain.push({ name, codec: typeCodec(field, context), optional: false, fallback: undefined })
      continue
    }
    if (version < field.from || version > field.to) {
      absent.push({ name, fallback: field.fallback })
      continue
    }
    const named = { name, codec: typeCodec(field.type, context), optional: true, fallback: field.fallback }
    if (field.tag === null) plain.push(named)
    else taggedFields.set(field.tag, named)
  }
  const tagsInOrder = [...taggedFields].sort(([a], [b]) => a - b)
  const order = Object.keys(fields)
  const template = templateOf(fields)
  const readPlainFields = structReader(template, plain)
  return {
    read(r) {
      const result = readPlainFields(r)
      if (flexible) readTaggedFields(r, taggedFields, result)
      return result
    },
    async readInSlices(r, slices, levels) {
      const result = { ...template }
      for (const { name, codec } of plain) {
        const value = readSliced(codec, r, slices, levels)
        result[name] = value instanceof Promise ? await value : value
      }
      if (flexible) readTaggedFields(r, taggedFields, result)
      return result
    },
    write(w, v) {
      const value = v as Record<string, unknown>
      for (const { name, fallback } of absent) {
        const given = value[name]
        if (onUnsupported === 'refuse' && given !== undefined && !isDeepStrictEqual(given, fallback)) {
          throw new RangeError(`field ${name} does not exist in version ${version}`)
        }
      }
      for (const { name, codec, optional, fallback } of plain) {
        const given = value[name]
        if (given === undefined && !optional) {
          throw new TypeError(`field ${name} is missing (fields: ${order.join(', ')})`)
        }
        codec.write(w, given === undefined ? fallback : given)
      }
      if (flexible) writeTaggedFields(w, tagsInOrder, value)
    },
  }
}

/** The starting point of a decoded struct: all fields in schema order, set to their fallbacks or to null. */
function templateOf(fields: Fields): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [name, field.kind === 'versioned' ? field.fallback : null]),
  )
}

function readTaggedFields(
  r: ByteReader,
  known: ReadonlyMap<number, NamedField>,
  result: Record<string, unknown>,
): void {
  const count = r.unsignedVarint()
  for (let i = 0; i < count; i++) {
    const tag = r.unsignedVarint()
    const size = r.unsignedVarint()
    const content = r.view(size)
    const field = known.get(tag)
    // Unknown tags are skipped, as KIP-482 intends.
    if (field === undefined) continue
    const inner = new ByteReader(content)
    result[field.name] = field.codec.read(inner)
    if (inner.remaining > 0) throw new MalformedMessageError(`tagged field ${field.name} is longer than its value`)
  }
}

function writeTaggedFields(
  w: ByteWriter,
  known: readonly (readonly [tag: number, field: NamedField])[],
  value: Record<string, unknown>,
): void {
  const present: { tag: number; content: Buffer }[] = []
  for (const [tag, field] of known) {
    const given = value[field.name]
    if (given === undefined || isDeepStrictEqual(given, field.fallback)) continue
    const inner = new ByteWriter()
    field.codec.write(inner, given)
    present.push({ tag, content: inner.toBuffer() })
  }
  w.unsignedVarint(present.length)
  for (const { tag, content } of present) {
    w.unsignedVarint(tag)
    w.unsignedVarint(content.length)
    w.bytes(content)
  }
}
