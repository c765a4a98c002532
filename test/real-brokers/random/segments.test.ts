import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../harness/leftovers.js'
import { recordBatch } from '../harness/records.js'
import { SegmentReader } from './segments.js'

/** One batch for each value, with the value as its offset. */
async function batches(...values: number[]): Promise<Buffer> {
  const each = await Promise.all(values.map((value) => recordBatch([String(value)])))
  for (const [index, batch] of each.entries()) batch.writeBigInt64BE(BigInt(values[index]!))
  return Buffer.concat(each)
}

function segment() {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  const reader = new SegmentReader()
  const values = async () => (await reader.read(folder)).map(({ value }) => value)
  return { path: join(folder, '0.log'), values, forget: () => reader.forget([folder]) }
}

test('a reading follows appends, half a batch, and a truncation with new records', async () => {
  const { path, values } = segment()
  const bytes = await batches(0, 1, 2)
  writeFileSync(path, bytes.subarray(0, -10))
  expect(await values()).toEqual([0, 1])
  appendFileSync(path, bytes.subarray(-10))
  expect(await values()).toEqual([0, 1, 2])
  writeFileSync(path, await batches(0, 7, 8, 9))
  expect(await values()).toEqual([0, 7, 8, 9])
})

test('damage at any byte costs only its batch, which returns when a follower fetches it again', async () => {
  const { path, values, forget } = segment()
  const whole = await batches(0, 1, 2)
  const size = whole.length / 3
  for (let at = size; at + 21 <= 2 * size; at++) {
    writeFileSync(path, Buffer.from(whole).fill(0xee, at, at + 21))
    forget()
    expect(await values()).toEqual([0, 2])
    writeFileSync(path, whole)
    expect(await values()).toEqual([0, 1, 2])
  }
})

test('the batches before the last one are not read again until they are forgotten', async () => {
  const { path, values, forget } = segment()
  const bytes = await batches(0, 1)
  writeFileSync(path, bytes)
  await values()
  writeFileSync(path, bytes.fill(0, 0, 30))
  expect(await values()).toEqual([0, 1])
  forget()
  expect(await values()).toEqual([1])
})
