import { describe, expect, it } from 'vitest'
import { readStrictJson } from '../../src/lib/strict-json.js'
import { SAVED_AS } from './saved-as.js'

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

  it.each(Object.entries(SAVED_AS))('reads a file in %s as a clean one, with the same places', (_name, save) => {
    const document = readStrictJson(save('{\n"a":["é€"]}'), 'f.json')
    expect([document.value, document.place(['a', 0])]).toEqual([{ a: ['é€'] }, 'line 2, column 6'])
  })

  it.each(['{"a":hunter2}', '{"a":"hunter2\\x"}', '{"a":1}hunter2', '\u00a0"hunter2"'])('does not quote %s', (text) => {
    expect(() => read(text)).toThrow(/^f\.json: (?!.*hunter2).*not JSON/)
  })

  it('takes colons, points and quotes in strings as text', () => {
    const value = { 'a:': '1.5e3 ": \\', b: [false, null, { 'a:': -1 }] }
    expect(read(JSON.stringify(value)).value).toEqual(value)
  })

  it('names the place of a fault', () => {
    expect(() => read('{"a":1,\n}')).toThrow(/^f\.json: line 2, column 1: not JSON/)
  })
})
