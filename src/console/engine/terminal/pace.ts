import { SEQUENCES } from './sequences.js'

/**
 * Keeps frames from piling up on a slow line. The buffers of the pty, of sshd and of TCP take many frames, and the answer to a key would arrive behind
 * all of them. So while frames follow each other the terminal is asked for its status, and further frames wait for its answer. There is one question
 * at a time, none for a single frame, and none after one that was never answered.
 */
export interface Pace {
  /** So much is on its way that the next frame waits for an answer. */
  readonly full: boolean
  /** An answer is still to come. */
  readonly owed: boolean
  /** Counts a text that is written; returns it with a question behind it where one is due. */
  withQuestion(text: string): string
  /** The terminal answered. It may do so late, or more than once. */
  answered(): void
  /** The terminal is given back: an answer that was owed is here (or its question was never sent), or it is not waited for any longer. */
  end(settled: boolean): void
  /** Called when `full` ends, but not by `end`. One listener. */
  onFree: (() => void) | null
}

/** Characters that may be on their way while more are written: 64 ms on a line of 64 kB/s. More where the line is long, not slow. */
const AHEAD = 4096
const MOST_AHEAD = 16 * AHEAD
/** An answer that takes so much longer than the quickest one has waited behind what was written. ms */
const QUEUED = 25
/** What was written so long ago has arrived, and no frame waits longer for an answer. ms */
const PATIENCE = 500

export function createPace(): Pace {
  // Counts of characters: all, those that arrived, those before the question, and those before the last pause.
  let written = 0
  let arrived = 0
  let asked = 0
  let paused = 0
  let lastWrite = Number.NEGATIVE_INFINITY
  /** `late`: frames go on, but this terminal did answer before, so that an answer will come. `lost`: none will. */
  let question: 'none' | 'open' | 'late' | 'lost' = 'none'
  let askedAt = 0
  /** The quickest answer: the round trip of an empty line, or nearly so. ms */
  let quickest = Number.POSITIVE_INFINITY
  let ahead = AHEAD
  let timer: NodeJS.Timeout | undefined

  function settle(next: typeof question, upTo = arrived, mayBeAhead = ahead): void {
    const wasFull = pace.full
    ahead = mayBeAhead
    clearTimeout(timer)
    question = next
    arrived = upTo
    // A frame that waited is written within this call.
    if (wasFull) pace.onFree?.()
  }

  const pace: Pace = {
    onFree: null,
    get full() {
      return question === 'open' && written - arrived >= ahead
    },
    get owed() {
      return question === 'open' || question === 'late'
    },
    withQuestion(text) {
      const now = performance.now()
      if (now - lastWrite > PATIENCE) {
        arrived = written
        paused = written
      }
      lastWrite = now
      const follows = written - paused >= AHEAD / 4
      written += text.length
      if (!follows || question !== 'none' || written - arrived < AHEAD / 2) return text
      asked = written
      askedAt = now
      question = 'open'
      timer = setTimeout(() => settle(Number.isFinite(quickest) ? 'late' : 'lost'), PATIENCE)
      return text + SEQUENCES.askStatus
    },
    answered() {
      const took = performance.now() - askedAt
      quickest = Math.min(quickest, took)
      const isQueued = took > quickest + QUEUED
      settle('none', Math.max(arrived, asked), isQueued ? Math.max(AHEAD, ahead / 2) : Math.min(MOST_AHEAD, ahead * 2))
    },
    end(settled) {
      clearTimeout(timer)
      if (pace.owed) question = settled ? 'none' : 'lost'
    },
  }
  return pace
}
