import type { z } from 'zod'

/** The JSON path and the message of the first schema violation. The message is undefined if Zod gives none. */
export function firstIssue({ issues: [issue] }: Pick<z.ZodError, 'issues'>): {
  readonly path: (string | number)[]
  readonly message: string | undefined
} {
  const path = (issue?.path ?? []).map((segment) => (typeof segment === 'number' ? segment : String(segment)))
  return { path, message: issue?.message }
}

/** Parses a value, or throws the error that `errorAt` makes for the first schema violation. */
export function parseOrThrow<Value>(
  schema: z.ZodType<Value>,
  value: unknown,
  errorAt: (path: (string | number)[], what: string) => Error,
): Value {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  const { path, message = 'does not fit' } = firstIssue(parsed.error)
  throw errorAt(path, message)
}
