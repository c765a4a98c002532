import { dirname } from 'node:path'
import type { Ownership } from '../../hosts/files.js'
import { given, pathWord, quoted } from '../../hosts/shell.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { modeWord } from '../copy/host-machine.js'

/** What a host does for one change: a function of `WORK_FUNCTIONS`, its paths, and a last argument. */
export type Work = readonly [
  verb: 'draft' | 'copyhead' | 'own' | 'seal' | 'move' | 'out' | 'back' | ':',
  paths: readonly string[],
  value?: string,
]

/** They use built-in commands wherever they can. `stillheld` comes with the hold, and `made` counts a change. */
export const WORK_FUNCTIONS = [
  `made() { printf '\\0'; }`,
  // The error of the built-in printf does not say that the disk is full.
  'fill() { printf %s "$2" >>"$1" || ! printf %s "$2" | cat >>"$1"; }',
  'draft() { stillheld && { set -C; true >"$1"; s=$?; set +C; [ $s = 0 ]; } && fill "$@"; }',
  'same() { [ "$(head -c $3 "$1" | md5sum)" = "$(md5sum <"$2")" ] || ! echo "$2 does not read back as it was written"; }',
  // Retention goes by the time of the file where records have no timestamps.
  'copyhead() { draft "$2" "" && head -c $3 "$1" >>"$2" && touch -r "$1" "$2" && same "$@"; }',
  // Where one command for all files fails, one for each finds the first that does.
  `give() { chown \${o% *} "$@" && chmod \${o#* } "$@"; }`,
  'own() { give "$@" || for f; do give "$f" && made || return; done; }',
  // After a sync of the file system, that of each file is quick. Only the latter reports every error.
  'seal() { own "$@" && { [ $# -lt 16 ] || sync -f "$1"; } && sync "$@"; }',
  'devices() { stat -L -c %d "$@" 2>&1 | uniq | wc -l; }',
  `isnear() { [ $n = 1 ] || [ "\${1%/*}" = "\${2%/*}" ] || [ $(devices "\${1%/*}/" "\${2%/*}/") = 1 ]; }`,
  // Between two file systems, the source stays until its copy is whole and synced.
  'across() { rm -rf "$3" && cp -a "$1" "$3" && sync -f "$3" && mv "$3" "$2" && sync -f "$2" && rm -rf "$1"; }',
  'isfree() { [ ! -e "$1" ] && [ ! -L "$1" ] || ! echo "$1 exists"; }',
  'move() { stillheld && isfree "$2" && if isnear "$@"; then mv "$@"; else across "$@" "$2.partial"; fi; }',
  'folders() { [ $# = 0 ] || (umask 77 && mkdir -p "$@"); }',
  `out() { { [ -d "\${2%/*}" ] || folders "\${2%/*}"; } && move "$@"; }`,
  // A move between file systems that was cut leaves the file in both places, and a later start may write an index.
  'back() { { [ ! -f "$2" ] || out "$2" "$3"; } && move "$1" "$2"; }',
].join('; ')

export function ownerWords({ uid, gid, mode }: Ownership, bits = 0o7777): string {
  return `${uid}:${gid} ${modeWord(mode & bits)}`
}

/** Whether one command does this for many files, in any order. They must have one verb and one value. */
export function isShared([verb]: Work): boolean {
  return verb === 'own' || verb === 'seal'
}

/** It ends at the first failure, and has then printed a zero byte for each change before that one. */
export function scriptOf(batch: readonly Work[]): string {
  const [first] = batch
  const all = batch.flatMap(([, paths]) => paths.map(pathOnHost))
  if (first !== undefined && isShared(first)) return `o=${quoted(first[2] ?? '')}; ${given(all)}; ${first[0]} "$@"`
  const targets = batch.flatMap(([verb, paths]) => (verb === 'out' || verb === 'back' ? paths.slice(-1) : []))
  const foldersOf = (paths: readonly string[]): string => given([...new Set(paths.map(dirname))])
  const each = batch.map(([verb, paths, value]) => [verb, ...paths.map(pathWord), value ? quoted(value) : ''].join(' '))
  // A folder that cannot be made here is tried again by its move, which names the failure.
  return `${foldersOf(targets.map(pathOnHost))}; folders "$@"; ${foldersOf(all)}; n=$(devices "$@"); ${each.join(' && made && ')}`
}
