import { closeSync, openSync, writeSync } from 'node:fs'

/** One request that a broker received, before it was answered. */
export interface LoggedRequest {
  /** The arrival time in ISO 8601 format. */
  readonly at: string
  readonly broker: number
  readonly apiKey: number
  readonly api: string
  readonly version: number
  readonly clientId: string | null
  /** The number of partitions that the request names. Null if it names none, or asks for all. */
  readonly partitions: number | null
}

/**
 * Observes a request. `named` lists the request's partitions. It is null if the request names none, or asks for all.
 */
export type OnRequest = (
  request: LoggedRequest,
  named: readonly { readonly topic: string; readonly partition: number }[] | null,
) => unknown

/** Appends a JSON line for each request before it is answered, so that a test can check what was sent. */
export class RequestLog {
  readonly #file: number

  /** @throws the file system's error if the file cannot be opened for appending */
  constructor(path: string) {
    this.#file = openSync(path, 'a', 0o600)
  }

  append(request: LoggedRequest): void {
    writeSync(this.#file, `${JSON.stringify(request)}\n`)
  }

  close(): void {
    closeSync(this.#file)
  }
}
