import { RequestFailedError, type TopicAnswer } from '../../kafka/cluster/cluster.js'
import { errorText } from '../../lib/text/error-text.js'

/**
 * The result of a write request for one partition, according to the response. No result proves what the cluster did:
 * Kafka can answer error 0 and do nothing (measured on 4.4.0), and a lost response may hide a success.
 *
 * `done` is error 0, `refused` a permanent error, and `again` a transient one. `unsure` means that the write may have
 * been applied, and `notSent` that it never left this process.
 */
export interface WriteResult {
  readonly kind: 'done' | 'refused' | 'again' | 'unsure' | 'notSent'
  /** Kafka's name of the error, or a code of this program. Null for `done`. */
  readonly code: string | null
  /** One line; null for done. */
  readonly text: string | null
}

/** A partition, or a topic whose setting is written. */
type Named = { readonly topic: string; readonly partition?: number }

/**
 * Sends one request, and returns a lookup of its results. A partition that the response omits is `unsure`. Never
 * throws.
 */
export async function sendWrite(send: () => Promise<readonly TopicAnswer[]>): Promise<(named: Named) => WriteResult> {
  const keyOf = ({ topic, partition }: Named): string => `${topic} ${partition}`
  try {
    const results = new Map((await send()).map((answer) => [keyOf(answer), resultOf(answer)]))
    return (named) => results.get(keyOf(named)) ?? { kind: 'unsure', code: 'noAnswer', text: 'the answer left it out' }
  } catch (error) {
    return () => failureOf(error)
  }
}

function resultOf({ code, name, message, retriable }: TopicAnswer): WriteResult {
  if (code === 0) return { kind: 'done', code: null, text: null }
  const text = message === null ? name : `${name}: ${message}`
  if (MAY_BE_DONE.has(name)) return { kind: 'unsure', code: name, text }
  return { kind: retriable ? 'again' : 'refused', code: name, text }
}

/** Errors that say nothing about whether it was applied. */
const MAY_BE_DONE: ReadonlySet<string> = new Set(['REQUEST_TIMED_OUT', 'NETWORK_EXCEPTION', 'UNKNOWN_SERVER_ERROR'])

function failureOf(error: unknown): WriteResult {
  const text = errorText(error)
  if (!(error instanceof RequestFailedError)) return { kind: 'unsure', code: 'internal', text }
  const code = error.code ?? error.reason
  if (error.sent) return { kind: error.reason === 'errorCode' && !error.retriable ? 'refused' : 'unsure', code, text }
  return { kind: error.retriable ? 'notSent' : 'refused', code, text }
}
