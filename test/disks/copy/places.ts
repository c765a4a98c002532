import { readFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { copyLogs, previewCopy } from '../../../src/disks/copy/copy-logs.js'
import type { BrokerDirs, CopyOptions, CopyRequest } from '../../../src/disks/copy/request.js'
import { systemCalls } from '../../../src/disks/copy/system-calls.js'
import { previewUndo, undoCopy } from '../../../src/disks/copy/undo-copy.js'
import type { Disks } from '../../../src/hosts/disks.js'
import { localDisks } from '../../../src/hosts/hosts.js'
import { hostPath, pathOnHost } from '../../../src/lib/files/host-path.js'
import { hostsBehind } from '../../hosts/prefixes.js'

const onHost = ({ broker, dirs }: BrokerDirs): BrokerDirs => ({
  broker,
  dirs: dirs.map((dir) => hostPath(broker, dir)),
})

/** The same request with both brokers on their hosts. */
export function betweenHosts(request: CopyRequest, disks: Disks): CopyRequest {
  return { disks, ...request, source: onHost(request.source), target: onHost(request.target) }
}

export function place(prefix: (() => string[]) | null) {
  const connect = () => (prefix === null ? localDisks : hostsBehind(prefix()).disks())
  const placed = (request: CopyRequest) => (prefix === null ? request : betweenHosts(request, connect()))
  return {
    isLocal: prefix === null,
    connect,
    previewCopy: (request: CopyRequest) => previewCopy(placed(request)),
    copyLogs: (request: CopyRequest, options?: CopyOptions) => copyLogs(placed(request), options),
    previewUndo: (folder: string) => previewUndo(folder, connect()),
    undoCopy: (folder: string) => undoCopy(folder, {}, connect()),
  }
}

/** Copy and undo on this machine, or behind a prefix. They take requests with local paths. */
export type Place = ReturnType<typeof place>

/** Takes the lock as a broker does. False: it is held. */
export async function lock(dir: string): Promise<boolean> {
  const handle = await open(join(dir, '.lock'), 'a')
  onTestFinished(() => handle.close())
  return systemCalls().tryLock(handle.fd)
}

/** Where the journal says that a log of t-0 is kept. */
export function keptLog(folder: string, which = 'displaced'): string {
  const { keptIn = folder } = JSON.parse(readFileSync(join(folder, 't-0', 'journal.json'), 'utf8'))
  return join(pathOnHost(keptIn), 't-0', which)
}
