import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { HostListings } from '../../../src/recovery/read/host-listings.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** A host that answers with the number of its listing. Each reading is followed by enough time for that. */
function hostOf(...answers: (number | 'fails')[]) {
  const listings = new HostListings<number>()
  let count = 0
  const list = async (): Promise<number> => {
    const answer = answers[count] ?? 8_000
    const number = ++count
    await new Promise((resolve) => setTimeout(resolve, answer === 'fails' ? 8_000 : answer))
    if (answer === 'fails') throw new Error('unreachable')
    return number
  }
  return async (question = 'epoch 1', pauseMs = 10_000) => {
    const found = listings.of(1, question, list)
    await vi.advanceTimersByTimeAsync(pauseMs)
    return found
  }
}

test('every reading after the first has an answer of a slow host', async () => {
  const read = hostOf()
  expect([await read(), await read(), await read()]).toEqual([null, 1, 2])
})

test('a host that answers in time is always asked afresh', async () => {
  const read = hostOf(8_000, 10, 10, 10)
  expect([await read(), await read(), await read(), await read()]).toEqual([null, 1, 3, 4])
})

test('a late answer is not used for another question, when it is old, or after a failure', async () => {
  const [changed, old, failing] = [hostOf(), hostOf(), hostOf(8_000, 'fails')]
  expect([await changed(), await changed('epoch 2'), await changed('epoch 2')]).toEqual([null, null, 2])
  expect([await old('epoch 1', 600_000), await old()]).toEqual([null, null])
  expect([await failing(), await failing(), await failing()]).toEqual([null, 1, null])
})

test('readings at the same time share a listing only if they ask the same', async () => {
  const read = hostOf(10, 10)
  expect(await Promise.all([read('epoch 1', 0), read('epoch 1', 0), read('epoch 2')])).toEqual([1, 1, 2])
})
