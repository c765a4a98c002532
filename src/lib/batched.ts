import { memoize } from 'es-toolkit/function'

export interface Batching<Request> {
  /** Whether one more request may join these. The first one always does. */
  readonly fits?: (batch: readonly Request[], next: Request) => boolean
  /** Whether a batch keeps collecting until the previous one is answered. Suits a peer that answers one at a time. */
  readonly isSerial?: boolean
}

/**
 * Merges the requests that independent callers make in one turn of the event loop into one call of `answer`. A request
 * never joins a batch that was already sent, so no answer is older than its request.
 * @param answer returns one answer for each request, in order. If it rejects, all requests of the batch do.
 */
export function batched<Request, Answer>(
  answer: (requests: readonly Request[]) => Promise<readonly Answer[]>,
  { fits = () => true, isSerial = false }: Batching<Request> = {},
): (request: Request) => Promise<Answer | undefined> {
  let open: { readonly requests: Request[]; readonly answers: Promise<readonly Answer[]> } | null = null
  let idle = Promise.resolve()
  return async (request) => {
    if (open === null || !fits(open.requests, request)) {
      const requests: Request[] = []
      const answers = idle
        .then(() => new Promise((resolve) => setImmediate(resolve)))
        .then(() => {
          if (open?.requests === requests) open = null
          return answer(requests)
        })
      if (isSerial) idle = Promise.allSettled([answers]).then(() => {})
      open = { requests, answers }
    }
    const index = open.requests.push(request) - 1
    return (await open.answers)[index]
  }
}

/** Serial batches for each peer, so that a slow one holds up no other. */
export function batchedBy<Peer, Request, Answer>(
  answer: (peer: Peer, requests: readonly Request[]) => Promise<readonly Answer[]>,
  batching: Pick<Batching<Request>, 'fits'> = {},
): (peer: Peer, request: Request) => Promise<Answer | undefined> {
  const queueOf = memoize((peer: Peer) =>
    batched<Request, Answer>((all) => answer(peer, all), { ...batching, isSerial: true }),
  )
  return (peer, request) => queueOf(peer)(request)
}
