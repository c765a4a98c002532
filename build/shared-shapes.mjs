import { parseSync, Visitor } from 'rolldown/utils'

/**
 * Rewrites `{ ...a, b }` as `{ ...null, ...a, b }`, which means the same.
 *
 * V8 clones an object if a literal begins with its spread. On Node.js 20, each clone that then gains a property gets a
 * hidden class of its own. That takes about 480 bytes for each object, and makes every function that reads such
 * objects slow. Immutable state is built in this way everywhere, and a later spread does not have the fault.
 */
export function withSharedShapes(code) {
  const starts = []
  new Visitor({
    ObjectExpression({ properties }) {
      if (properties.length > 1 && properties[0].type === 'SpreadElement') starts.push(properties[0].start)
    },
  }).visit(parseSync('chunk.js', code).program)
  starts.sort((a, b) => a - b)
  return [0, ...starts].map((start, index) => code.slice(start, starts[index])).join('...null, ')
}
