import { z } from 'zod'

/**
 * The control protocol runs over TCP on loopback. Each request and each answer is one line of JSON, and answers come in
 * request order. A request is a list of words, such as `["fail-dir","1","/data/a"]`, so a path with spaces needs no
 * extra quoting.
 */
export const controlRequest = z.array(z.string()).min(1)

/** `done` means that the ports and the metadata already show the change. `error` gives the reason in one line. */
export const controlAnswer = z.union([z.strictObject({ done: z.literal(true) }), z.strictObject({ error: z.string() })])
export type ControlAnswer = z.output<typeof controlAnswer>

/** Longer lines are refused. No real request or answer comes near this size. */
export const MAX_LINE_BYTES = 64 * 1024
