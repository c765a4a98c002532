import { join } from 'node:path'

/** The folder below `parent` for the records that a plan truncates, such as `20260101T030000-1f3a2b4c`. */
export function planFolderPath(parent: string, planId: string, at: Date): string {
  const time = at.toISOString().slice(0, 19).replace(/[-:]/g, '')
  // The id may come from a file, and must not add parts to the path.
  return join(parent, `${time}-${planId.slice(0, 8).replace(/[^\w-]/g, '_')}`)
}
