import { expect, test } from 'vitest'
// @ts-expect-error The build's scripts have no types.
import { withSharedShapes } from '../../build/shared-shapes.mjs'

test('the bundle spreads null first in each literal that adds to a spread, and changes nothing else', () => {
  const code = (first: string) =>
    `x = ['é𝄞 { ...a, b }', { ${first}...a, b: { ${first}...a, c } }, { ...a }, { b, ...a }, [...a, b], ({ b, ...c }) => c]`
  expect(withSharedShapes(code(''))).toBe(code('...null, '))
})
