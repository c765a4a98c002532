import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { addCosts, costFromHarms, isCheaper, type RecoveryCost, ZERO_COST } from '../../../src/assessment/steps/cost.js'
import type { ElectOrWaitCosts } from '../../../src/assessment/steps/outlook.js'
import { cheapestStartOrder, orderRestrictedTo } from '../../../src/assessment/steps/path.js'
import { runs } from '../../runs.js'

const ids = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1)

/** A partition that loses `offsets` unless the first of `wanted` starts before the others. */
interface Wish {
  readonly wanted: readonly number[]
  readonly offsets: number
  readonly harm: 'moved' | 'tailMoved'
}

function wishes(brokers: number): fc.Arbitrary<Wish[]> {
  const wish = fc.record({
    wanted: fc.shuffledSubarray(ids(brokers), { minLength: 1, maxLength: 3 }),
    offsets: fc.integer({ min: 1, max: 100 }),
    harm: fc.constantFrom('moved', 'tailMoved'),
  })
  return fc.array(wish, { maxLength: 4 * brokers, size: 'max' })
}

function priceOf({ wanted, offsets, harm }: Wish, order: readonly number[]): RecoveryCost {
  return order[0] === wanted[0] ? ZERO_COST : costFromHarms({ [harm]: offsets })
}

function total(all: readonly Wish[], order: readonly number[]): RecoveryCost {
  return all.reduce((sum, wish) => addCosts(sum, priceOf(wish, orderRestrictedTo(order, wish.wanted))), ZERO_COST)
}

function search(all: readonly Wish[], brokers: readonly number[], first: number | null = null) {
  const byOutlook = new Map(
    all.map((wish) => [{ brokers: wish.wanted.toSorted((a, b) => a - b) } as unknown as ElectOrWaitCosts, wish]),
  )
  let prices = 0
  const price = (outlook: ElectOrWaitCosts, order: readonly number[]): RecoveryCost => {
    prices += 1
    return priceOf(byOutlook.get(outlook)!, order)
  }
  return { ...cheapestStartOrder(new Map([...byOutlook.keys()].map((key) => [key, 1])), brokers, price, first), prices }
}

function orders(brokers: readonly number[]): number[][] {
  if (brokers.length === 0) return [[]]
  return brokers.flatMap((id) => orders(brokers.filter((other) => other !== id)).map((rest) => [id, ...rest]))
}

test('no order of five brokers is cheaper than the one that is found', async () => {
  const property = fc.property(wishes(5), (all) => {
    const { brokers, cost } = search(all, ids(5))
    expect(cost).toEqual(total(all, brokers))
    expect(orders(ids(5)).filter((order) => isCheaper(total(all, order), cost))).toEqual([])
  })
  await fc.assert(property, { numRuns: runs(100) })
})

test('with many brokers the result is an order of them all, and never dearer than the given one', async () => {
  const property = fc.property(wishes(30), fc.option(fc.constantFrom(...ids(30))), (all, first) => {
    const given = first === null ? ids(30) : [first, ...ids(30).filter((id) => id !== first)]
    const { brokers, cost, prices } = search(all, ids(30), first)
    expect(brokers.toSorted((a, b) => a - b)).toEqual(ids(30))
    if (first !== null) expect(brokers[0]).toBe(first)
    expect(cost).toEqual(total(all, brokers))
    expect(isCheaper(total(all, given), cost)).toBe(false)
    // Three replicas have six orders.
    expect(prices).toBeLessThanOrEqual(6 * all.length)
  })
  await fc.assert(property, { numRuns: runs(100) })
})

test('many brokers that each have to start before the one with the next lower id are all turned round', () => {
  const all = ids(12).flatMap((id) =>
    ids(id - 1).map((lower): Wish => ({ wanted: [id, lower], offsets: 1, harm: 'moved' })),
  )
  expect(search(all, ids(12))).toMatchObject({ brokers: ids(12).toReversed(), cost: ZERO_COST })
})

test('one committed offset outweighs any number of uncommitted ones', () => {
  const all: Wish[] = [
    { wanted: [1, 2], offsets: 1_000_000, harm: 'tailMoved' },
    { wanted: [2, 1], offsets: 1, harm: 'moved' },
  ]
  expect(search(all, [1, 2]).brokers).toEqual([2, 1])
})

test('the given order decides between equal costs', () => {
  expect(search([{ wanted: [3, 2], offsets: 0, harm: 'moved' }], [2, 3, 1]).brokers).toEqual([2, 3, 1])
})
