import type { IncidentEvent } from './event.js'
import type { HostRead, Progress } from './record.js'

/** The last look at a broker's host, unless the broker has run since. */
export function lookAt(
  { looks = [], ranAfter = [] }: Progress,
  broker: number,
  logDir: string | null,
): HostRead | undefined {
  const last = looks.find((look) => look.broker === broker && look.logDir === logDir)
  return last !== undefined && ranAfter.some((run) => run.broker === broker && run.at > last.at) ? undefined : last
}

export function withHostRead(
  progress: Progress,
  { type: _, ...read }: IncidentEvent & { readonly type: 'hostRead' },
): Progress {
  const others = (progress.looks ?? []).filter(({ broker, logDir }) => broker !== read.broker || logDir !== read.logDir)
  return { ...progress, looks: [...others, read] }
}
