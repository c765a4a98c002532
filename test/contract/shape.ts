/** For the path of each object or list in a document, its members: `leader:number code=blocked error`. */
export type Shape = Readonly<Record<string, string>>

/** Keys whose values name something, where other single words are codes that scripts compare. */
const NAMES = /^(topic|topicId|clusterId|name|user|host|rack|text|base64|key|sha256)$/

/** Null means unknown, and a later version may know more: of a null only the key is promised. */
function member(key: string, value: unknown): string {
  if (value === null) return key
  if (typeof value === 'string' && /^[a-z_-]+$/i.test(value) && !NAMES.test(key)) return `${key}=${value}`
  return `${key}:${Array.isArray(value) ? 'list' : typeof value}`
}

export function shapeOf(document: unknown): Shape {
  const members = new Map<string, Set<string>>()
  const visit = (path: string, parent: unknown): void => {
    if (typeof parent !== 'object' || parent === null) return
    for (const [name, value] of Object.entries(parent)) {
      const key = Array.isArray(parent) ? '*' : name
      members.set(path, (members.get(path) ?? new Set<string>()).add(member(key, value)))
      visit(`${path}.${key}`, value)
    }
  }
  visit('$', document)
  return Object.fromEntries([...members].map(([path, found]) => [path, [...found].join(' ')]))
}

/** Which steps are advised, and in which order, may improve: of lists of steps only keys and types are promised. */
export function withoutAdvice(shape: Shape): Shape {
  return Object.fromEntries(
    Object.entries(shape).flatMap(([path, members]) => {
      if (!/^\$\.(steps|performed|timeline)\.\*/.test(path)) return [[path, members]]
      const types = members.split(' ').map((text) => text.replace(/^(?!state=|result=)(.*)=.*/, '$1:string'))
      return [[path, [...new Set(types)].join(' ')]]
    }),
  )
}

/** Keys, types and codes of `released` that `document` lacks. */
export function missingFrom(document: unknown, released: Shape): string[] {
  const current = shapeOf(document)
  return Object.entries(released).flatMap(([path, members]) => {
    const found = (current[path] ?? '').split(' ')
    const offered = new Set(found.flatMap((text) => [text, text.replace(/=.*/, ':string'), text.replace(/[:=].*/, '')]))
    return members.split(' ').flatMap((text) => (offered.has(text) ? [] : [`${path}.${text}`]))
  })
}

export function valueAt(document: unknown, path: string): unknown {
  return path.split('.').reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], document)
}
