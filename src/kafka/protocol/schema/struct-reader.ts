import type { ByteReader } from './bytes.js'
import type { TypeCodec } from './value-codecs.js'

type Struct = Record<string, unknown>

/**
 * Returns a function that reads the fields in `present` from the wire, and gives the others their values in `template`.
 * Both must have the order of the schema.
 *
 * The function is generated, as in `(reader) => ({ "partition": codecs[0].read(reader), "elr": fallbacks[1] })`. One
 * loop for all kinds of struct would keep V8 from specialising for any, and a large cluster's responses have millions.
 * The generated text has only field names from this program's own schemas.
 */
export function structReader(
  template: Readonly<Struct>,
  present: readonly { readonly name: string; readonly codec: TypeCodec }[],
): (reader: ByteReader) => Struct {
  const properties = Object.keys(template).map((name, place) => {
    const index = present.findIndex((field) => field.name === name)
    return `${JSON.stringify(name)}: ${index < 0 ? `fallbacks[${place}]` : `codecs[${index}].read(reader)`}`
  })
  const make = new Function('codecs', 'fallbacks', `return (reader) => ({ ${properties.join(', ')} })`)
  return make(
    present.map(({ codec }) => codec),
    Object.values(template),
  )
}
