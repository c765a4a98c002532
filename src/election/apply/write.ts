import { RequestFailedError, type TopicAnswer } from '../../kafka/cluster/cluster.js'
import { errorText } from '../../lib/text/error-text.js'

/**
 * What came of a writing request for one partition, as far as the answer shows. None of them proves what the cluster did:
 * error 0 was seen where nothing was done (measured on 4.4.0), a lost answer may hide a success.
 * done: error 0. refused: an error that will not go away. again: a transient error. unsure: no answer, may be applied.
 * notSent: it never left.
 */
export interface WriteResult {
  readonly kind: 'done' | 'refused' | 'again' | 'unsure' | 'notSent'
  /** Kafka's name of the error, or a word of our own; null for done. */
  readonly code: string | null
  /** One line; null for done. */
  readonly text: string | null
}

/** A partition, or a topic whose setting is written. */
type Named = { readonly topic: string; readonly partition?: number }

/** Sends one request. Its result can then be looked up for all that it named, also if the answer leaves some out. Never throws. */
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
