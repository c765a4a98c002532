import { z } from 'zod'

/** A time in a file. This program writes UTC, and a tool that rewrites the file may give a zone offset, as in `+02:00`. */
export const isoTime = z.iso.datetime({ offset: true })

/** The same, read as a `Date`. */
export const isoDate = isoTime.transform((at) => new Date(at))
