import { describe, expect, it } from 'vitest'
import { readStrictJson } from '../../src/lib/strict-json.js'

const read = (text: string) => readStrictJson(Buffer.from(text), 'f.json')

describe('strict JSON', () => {
  it.each([
    '{"a":1,"a":1}',
    '{"a":{"b":1},"a":2}',
    '[{"a":1},{"b":[{"a":true,"\\u0061":false}]}]',
    '{"x":"\\\\","a":":","a":"\\":"}',
    '{"__proto__":1,"__proto__":2}',
  ])('refuses the duplicate key in %s', (text) => {
    expect(() => read(text)).toThrow(/was already given at line 1/)
  })

  it.each(['1.0', '1e2', '1E2', '-0.5', '9e-1', '0e0'])('knows that %s is no plain integer', (number) => {
    const document = read(`{"a":[true,${number},3]}`)
    expect([1, 2].map((index) => document.isWrittenAsFraction(['a', index]))).toEqual([true, false])
  })

  it('takes colons, points and quotes in strings as text', () => {
    const value = { 'a:': '1.5e3 ": \\', b: [false, null, { 'a:': -1 }] }
    expect(read(JSON.stringify(value)).value).toEqual(value)
  })

  it('names the place of a fault', () => {
    expect(() => read('{"a":1,\n}')).toThrow(/^f\.json: line 2, column 1: not JSON/)
  })
})
