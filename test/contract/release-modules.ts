import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** Imports a module of the release that is built in `root`. Modules move, so it takes each path that one has had. */
export function moduleLoader(root: string) {
  return async (...paths: readonly string[]) => {
    const found = paths.map((path) => join(root, 'dist', path)).find((file) => existsSync(file))
    if (found === undefined) throw new Error(`${root}/dist has none of ${paths.join(', ')}`)
    return import(found)
  }
}
