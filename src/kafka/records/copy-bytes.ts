/** From this length on, a call of `set` is faster than a loop. */
const BULK_BYTES = 512

/** Copies a short run without the view that Buffer.copy allocates. @returns the position after the copy */
export function copyBytes(input: DataView, from: number, length: number, output: DataView, to: number): number {
  if (length >= BULK_BYTES) {
    const bytes = new Uint8Array(input.buffer, input.byteOffset + from, length)
    new Uint8Array(output.buffer, output.byteOffset, output.byteLength).set(bytes, to)
    return to + length
  }
  let done = 0
  for (; done + 4 <= length; done += 4) output.setInt32(to + done, input.getInt32(from + done, true), true)
  for (; done < length; done += 1) output.setUint8(to + done, input.getUint8(from + done))
  return to + length
}

export function viewOf({ buffer, byteOffset, length }: Buffer): DataView {
  return new DataView(buffer, byteOffset, length)
}
