import { z } from 'zod'

/**
 * An ISO time in a file. This program writes UTC, but a tool that rewrites the file may use an offset such as `+02:00`.
 */
export const isoTime = z.iso.datetime({ offset: true })

/** An ISO time in a file, parsed into a `Date`. */
export const isoDate = isoTime.transform((at) => new Date(at))
