import { existsSync } from 'node:fs'

/** A name that nothing in the working directory has yet: `plan.json`, `plan-2.json`, ... */
export function freeName(stem: string, extension = ''): string {
  for (let number = 1; ; number += 1) {
    const name = `${stem}${number === 1 ? '' : `-${number}`}${extension}`
    if (!existsSync(name)) return name
  }
}
