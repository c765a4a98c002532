import type { z } from 'zod'

/** The first thing that does not fit a schema: where, as JSON path, and what. Undefined: the schema does not say it. */
export function firstIssue({ issues: [issue] }: Pick<z.ZodError, 'issues'>): {
  readonly path: (string | number)[]
  readonly message: string | undefined
} {
  const path = (issue?.path ?? []).map((segment) => (typeof segment === 'number' ? segment : String(segment)))
  return { path, message: issue?.message }
}

/** What the schema reads. Otherwise it throws the error for the first thing that does not fit. */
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
