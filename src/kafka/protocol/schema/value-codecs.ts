import type { Slices } from '../../../lib/slices.js'
import { type ByteReader, type ByteWriter, MalformedMessageError } from './bytes.js'
import type { Primitive } from './types.js'

/** Codecs of values that have no parts of their own; codec.ts puts arrays and structs together from them. */

/**
 * What an encoder does with a value for a field that the version lacks: a request refuses, a response leaves it out.
 */
export type OnUnsupportedField = 'refuse' | 'ignore'

export interface TypeCodec {
  read(reader: ByteReader): unknown
  /**
   * Reads a large value in time slices, between which the event loop runs. Only arrays and structs have this method.
   * `levels` is how many levels of nested arrays may be interrupted.
   */
  readInSlices?(reader: ByteReader, slices: Slices, levels: number): Promise<unknown>
  write(writer: ByteWriter, value: unknown): void
}

export interface Context {
  readonly version: number
  readonly flexible: boolean
  readonly onUnsupported: OnUnsupportedField
}

export function valueCodec(kind: Primitive, context: Context): TypeCodec {
  switch (kind) {
    case 'int8':
      return { read: (r) => r.int8(), write: (w, v) => w.int8(v as number) }
    case 'int16':
      return { read: (r) => r.int16(), write: (w, v) => w.int16(v as number) }
    case 'uint16':
      return { read: (r) => r.uint16(), write: (w, v) => w.uint16(v as number) }
    case 'int32':
      return { read: (r) => r.int32(), write: (w, v) => w.int32(v as number) }
    case 'int64':
      return { read: (r) => r.int64(), write: (w, v) => w.int64(v as bigint) }
    case 'bool':
      return { read: (r) => r.bool(), write: (w, v) => w.bool(v as boolean) }
    case 'uuid':
      return {
        read: (r) => r.view(16).toString('base64url'),
        write: (w, v) => w.bytes(uuidBytes(v as string)),
      }
    case 'string':
      return stringCodec(context, false)
    case 'bytes':
      return bytesCodec(context, false)
  }
}

function uuidBytes(text: string): Buffer {
  const raw = Buffer.from(text, 'base64url')
  if (raw.length !== 16) throw new RangeError(`not a uuid in Kafka's form (22 characters of base64url): ${text}`)
  return raw
}

/** Length of a string, array or byte field; -1 is null. Flexible versions send length + 1 as a varint, 0 being null. */
interface LengthCodec {
  read(reader: ByteReader): number
  write(writer: ByteWriter, length: number): void
}

export function lengthCodec(flexible: boolean, classic: 'int16' | 'int32'): LengthCodec {
  if (flexible) return { read: (r) => r.unsignedVarint() - 1, write: (w, n) => w.unsignedVarint(n + 1) }
  if (classic === 'int16') return { read: (r) => r.int16(), write: (w, n) => w.int16(n) }
  return { read: (r) => r.int32(), write: (w, n) => w.int32(n) }
}

export function checkedLength(length: number, nullAllowed: boolean, remaining: number, what: string): number {
  if (length === -1 && nullAllowed) return length
  // Each element takes at least one byte, so a length above the remaining bytes must be false.
  if (length < 0 || length > remaining) {
    throw new MalformedMessageError(`${what} claims a length of ${length} where ${remaining} bytes are left`)
  }
  return length
}

export function nullRefused(what: string): never {
  throw new TypeError(`null is not allowed for this ${what} in this version`)
}

export function stringCodec({ flexible }: Context, nullAllowed: boolean): TypeCodec {
  const length = lengthCodec(flexible, 'int16')
  return {
    read(r) {
      const n = checkedLength(length.read(r), nullAllowed, r.remaining, 'a string')
      return n === -1 ? null : r.utf8(n)
    },
    write(w, v) {
      if (v === null) {
        if (!nullAllowed) nullRefused('string')
        length.write(w, -1)
        return
      }
      const text = v as string
      const n = Buffer.byteLength(text, 'utf8')
      length.write(w, n)
      w.utf8(text, n)
    },
  }
}

export function bytesCodec({ flexible }: Context, nullAllowed: boolean): TypeCodec {
  const length = lengthCodec(flexible, 'int32')
  return {
    read(r) {
      const n = checkedLength(length.read(r), nullAllowed, r.remaining, 'a byte field')
      return n === -1 ? null : r.view(n)
    },
    write(w, v) {
      if (v === null) {
        if (!nullAllowed) nullRefused('byte field')
        length.write(w, -1)
        return
      }
      const raw = v as Buffer
      length.write(w, raw.length)
      w.bytes(raw)
    },
  }
}
