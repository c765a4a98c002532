import { basename } from 'node:path'
import { z } from 'zod'
import { pathOnHost } from '../../lib/files/host-path.js'
import { counted } from '../../lib/text/wording.js'

const path = z.string().regex(/^broker-\d+:\//, "is not a path on a broker's host")
const id = z.int().min(0)
const owner = z.strictObject({ uid: id, gid: id, mode: id.max(0o7777) })

/**
 * The kinds of change in a remedy, which fixes the files that keep a stopped broker from starting or from serving its
 * logs. No change deletes or overwrites one of the broker's files, so a remedy can be undone.
 */
export const changeSchema = z.discriminatedUnion('kind', [
  /** Moves a file or folder out of its log directory. */
  z.strictObject({ kind: z.literal('aside'), path }),
  z.strictObject({ kind: z.literal('rename'), path, to: path }),
  /** Creates a file. */
  z.strictObject({ kind: z.literal('write'), path, text: z.string(), owner }),
  /** Changes the owner and the mode. An undo restores `before`. */
  z.strictObject({ kind: z.literal('own'), path, owner, before: owner }),
  /** Creates a truncated copy of the file that the previous change moves out. */
  z.strictObject({ kind: z.literal('cut'), path, bytes: z.int().min(0), owner }),
  /** Creates a copy of another file without its first bytes. */
  z.strictObject({ kind: z.literal('tail'), path, from: path, skip: z.int().min(0), owner }),
  /** Installs the local folder `from` as the metadata log. With `replaces`, an existing log is moved out first. */
  z.strictObject({ kind: z.literal('install'), path, from: z.string(), replaces: z.boolean(), owner }),
  /** Restores meta.properties, which a killed run had replaced to keep the broker from starting. It has no undo. */
  z.strictObject({ kind: z.literal('release'), path }),
])

/** One change of a remedy to a stopped broker's disk. */
export type Change = Readonly<z.output<typeof changeSchema>>

/** Where a remedy of this name prepares a new file. Kafka ignores it there, so one that a kill leaves does no harm. */
export function draftOf(path: string, remedy: string): string {
  return `${path}.${remedy}`
}

export function isDraft(name: string): boolean {
  return /\.remedy-\d{8}T\d{6}Z(-\d+)?$/.test(name)
}

/** Describes a change by a verb, the file's path on its host, and the result. */
export function changeWords(change: Change): readonly [verb: string, file: string, result: string] {
  const file = pathOnHost(change.path)
  switch (change.kind) {
    case 'aside':
      return ['move out', file, '']
    case 'rename':
      return ['rename', file, basename(change.to)]
    case 'write':
      return [
        'write',
        file,
        change.text
          .trim()
          .split('\n')
          .findLast((line) => /^(topic_id|directory\.id)/.test(line)) ?? '',
      ]
    case 'cut':
      return ['copy back', file, `its first ${counted(change.bytes, 'byte')}`]
    case 'tail':
      return ['write', file, `the end of ${basename(change.from)}`]
    case 'install':
      return [change.replaces ? 'replace' : 'write', file, 'the rebuilt metadata log']
    case 'release':
      return ['restore', file, '']
    case 'own':
      return ['chown', file, `${change.owner.uid}:${change.owner.gid}, mode ${change.owner.mode.toString(8)}`]
  }
}
