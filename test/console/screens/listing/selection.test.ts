import { describe, expect, it } from 'vitest'
import { selectionIn, wholeOf } from '../../../../src/console/screens/listing/list-actions.js'
import { newList } from '../../../../src/console/state/list-state.js'
import { createRows } from '../../../../src/console/state/rows.js'

// `p` plans the marked rows in sight, else the row under the cursor; `P` all that the list shows. What is hidden is never planned, and counted.

const names = ['orders-1', 'orders-2', 'payments-1', 'payments-2'].map((name) => ({ name }))
const make = createRows<{ readonly name: string }>({
  key: ({ name }) => name,
  words: ({ name }) => name,
  sorts: [{ id: 'name', label: 'by name', compare: null }],
})

interface Case {
  readonly marks?: readonly string[]
  readonly filter?: string
  readonly rows?: typeof names
  readonly cursor?: string
}

function select(of: typeof selectionIn | typeof wholeOf, { marks = [], filter = '', rows = names, cursor }: Case) {
  const list = { ...newList(), marks: new Set(marks), filter, cursor: cursor ?? null }
  const selection = of(make(rows, list), list, 'waiting partitions')
  return selection.kind === 'refused'
    ? selection
    : { title: selection.title, names: selection.rows.map(({ name }) => name) }
}
const selected = (given: Case) => select(selectionIn, given)
const whole = (given: Case) => select(wholeOf, given)

describe('the selection of p', () => {
  it('is the row under the cursor where nothing is marked, filtered or not', () => {
    const one = { title: '1 of 4 (orders-2 in waiting partitions)', names: ['orders-2'] }
    expect(selected({ cursor: 'orders-2' })).toEqual(one)
    expect(selected({ cursor: 'orders-2', filter: 'orders' })).toEqual(one)
  })

  it('is the marked ones before the row under the cursor', () => {
    expect(selected({ marks: ['payments-2'], cursor: 'orders-1' })).toEqual({
      title: '1 of 4 (marked in waiting partitions)',
      names: ['payments-2'],
    })
  })

  it('leaves out marks that the filter hides, and says how many', () => {
    expect(selected({ marks: ['payments-2', 'orders-2'], filter: 'orders', cursor: 'orders-1' })).toEqual({
      title: '1 of 4 (marked in waiting partitions, filter orders); 1 mark hidden',
      names: ['orders-2'],
    })
  })

  it('is nothing where all marks are hidden or have left the list', () => {
    const hidden = { marks: ['payments-2'], filter: 'orders', cursor: 'orders-1' }
    const left = { marks: ['gone-1', 'gone-2'], cursor: 'orders-1' }
    expect(selected(hidden)).toEqual({ kind: 'refused', reason: expect.stringContaining('1 marked') })
    expect(selected(left)).toEqual({ kind: 'refused', reason: expect.stringContaining('2 marked') })
  })

  it('is nothing where the row under the cursor has left the list, or the list is empty', () => {
    expect(selected({ cursor: 'gone-1' })).toMatchObject({ kind: 'refused' })
    expect(selected({ rows: [] })).toMatchObject({ kind: 'refused' })
  })
})

describe('the selection of P', () => {
  it('is the whole list, whatever is marked', () => {
    const all = { title: 'waiting partitions, 4', names: names.map(({ name }) => name) }
    expect(whole({})).toEqual(all)
    expect(whole({ marks: ['orders-1'], cursor: 'orders-2' })).toEqual(all)
  })

  it('is what the filter shows', () => {
    expect(whole({ filter: 'orders' })).toEqual({
      title: '2 of 4 (waiting partitions, filter orders)',
      names: ['orders-1', 'orders-2'],
    })
  })

  it('is nothing where the list is empty', () => {
    expect(whole({ rows: [] })).toMatchObject({ kind: 'refused' })
  })
})
