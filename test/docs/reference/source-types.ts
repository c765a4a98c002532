import { join } from 'node:path'
import {
  isCallExpression,
  isFunctionDeclaration,
  isInterfaceDeclaration,
  isPropertyAccessExpression,
  isReturnStatement,
  isTypeAliasDeclaration,
  isVariableDeclaration,
  type Node,
} from 'typescript/ast'
import { API, type Checker, SignatureKind, SymbolFlags, type Type, TypeFlags } from 'typescript/sync'
import { root } from '../documents.js'
import { type Field, type Shape, unionOf } from './shape.js'

/** The JSON shapes that the compiler infers for src/. Paths begin at the root of the repository. */
export interface SourceTypes {
  /** Of a type, of what a function returns, or of what a zod schema accepts. `Name.key` selects a property. */
  named(path: string, name: string): Shape
  /** Of each document that a file passes to `output.document` or `output.documentWithList`. */
  printed(path: string): Shape[]
  close(): void
}

export function openSourceTypes(): SourceTypes {
  const api = new API({ cwd: root })
  const { program, checker } = found(
    api.createSnapshot({ openProjects: [join(root, 'tsconfig.build.json')] }).getProjects()[0],
    'tsconfig.build.json',
  )
  const nodesOf = (path: string): Node[] => descendants(found(program.getSourceFile(join(root, path)), path))
  const typeAt = (node: Node): Type => found(checker.getTypeAtLocation(node), `the type of ${node.getText()}`)
  const shapeOf = shapeReader(checker)
  const property = (type: Type, key: string): Type | undefined => {
    const symbol = checker.getPropertyOfType(type, key)
    return symbol && checker.getTypeOfSymbol(symbol)
  }
  return {
    named(path, dotted) {
      const [name, ...keys] = dotted.split('.')
      const names = nodesOf(path).flatMap((node) => declaredName(node) ?? [])
      const declared = typeAt(
        found(
          names.find((node) => node.getText() === name),
          `${name} in ${path}`,
        ),
      )
      const [call] = checker.getSignaturesOfType(declared, SignatureKind.Call)
      const type = (call && checker.getReturnTypeOfSignature(call)) ?? property(declared, '_input') ?? declared
      return shapeOf(keys.reduce((outer, key) => found(property(outer, key), `${dotted} in ${path}`), type))
    },
    printed: (path) =>
      nodesOf(path).flatMap((node): Shape[] => {
        if (!isCallExpression(node) || !isPropertyAccessExpression(node.expression)) return []
        const method = node.expression.name.getText()
        const [head, key, entries] = node.arguments
        if (head === undefined || !/^document(WithList)?$/.test(method)) return []
        const shape = shapeOf(typeAt(returnedBy(head, nodesOf(path)) ?? head))
        if (key === undefined || entries === undefined || shape.kind !== 'object') return [shape]
        const generator = typeAt(entries)
        const [entry] = generator.isTypeReference() ? checker.getTypeArguments(generator) : []
        const list: Shape = { kind: 'list', of: shapeOf(found(entry, `the entries in ${path}`)) }
        return [
          { ...shape, fields: [...shape.fields, { key: key.getText().slice(1, -1), isOptional: false, shape: list }] },
        ]
      }),
    close: () => api.close(),
  }
}

/** Reads a type as JSON.stringify would write its values. */
function shapeReader(checker: Checker): (type: Type) => Shape {
  const known = new Map<number, Shape>()
  const plain = (text: string): Shape => ({ kind: 'plain', text })
  const shapeOf = (type: Type): Shape => {
    const shape = known.get(type.id) ?? read(type)
    known.set(type.id, shape)
    return shape
  }
  const read = (type: Type): Shape => {
    if (type.isUnionType()) {
      return unionOf(
        type
          .getTypes()
          .filter(({ flags }) => !(flags & TypeFlags.Undefined))
          .map(shapeOf),
      )
    }

    if (!type.isObjectType() && !type.isIntersectionType()) return plain(checker.typeToString(type))
    if (type.getSymbol()?.name === 'Date') return plain('string')
    if (type.isTypeReference() && checker.isArrayLikeType(type)) {
      const items = checker.getTypeArguments(type).map(shapeOf)
      return checker.isArrayType(type) ? { kind: 'list', of: unionOf(items) } : { kind: 'tuple', items }
    }
    const fields = checker.getPropertiesOfType(type).flatMap((symbol): Field[] => {
      const value = found(checker.getTypeOfSymbol(symbol), symbol.name)
      if (value.flags & (TypeFlags.Undefined | TypeFlags.Never)) return []
      return [{ key: symbol.name, isOptional: (symbol.flags & SymbolFlags.Optional) !== 0, shape: shapeOf(value) }]
    })
    const others = checker.getIndexInfosOfType(type).map(({ valueType }) => shapeOf(valueType))
    return {
      kind: 'object',
      fields: [...fields, ...others.map((shape) => ({ key: '[key]', isOptional: false, shape }))],
    }
  }
  return shapeOf
}

/** For a call of a local function that is annotated as `object`: the expression that it returns, which has the keys. */
function returnedBy(call: Node, nodes: readonly Node[]): Node | undefined {
  const name = isCallExpression(call) ? call.expression.getText() : null
  const callee = nodes.filter(isFunctionDeclaration).find((node) => node.name?.getText() === name)
  return callee?.type?.getText() === 'object' ? callee.body?.statements.find(isReturnStatement)?.expression : undefined
}

function declaredName(node: Node): Node | undefined {
  const isValue = isVariableDeclaration(node) || isFunctionDeclaration(node)
  return isValue || isTypeAliasDeclaration(node) || isInterfaceDeclaration(node) ? node.name : undefined
}

function descendants(node: Node): Node[] {
  const all = [node]
  for (const parent of all) parent.forEachChild((child) => void all.push(child))
  return all
}

function found<Value>(value: Value | undefined, what: string): Value {
  if (value === undefined) throw new Error(`docs/reference/ needs ${what}, which the compiler does not find`)
  return value
}
