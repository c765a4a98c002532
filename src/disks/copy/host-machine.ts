import { createHash } from 'node:crypto'
import { basename, dirname, join } from 'node:path'
import { HostError, type Ownership } from '../../hosts/files.js'
import type { Disks } from '../../hosts/hosts.js'
import { pathWord, quoted, type ScriptOptions, type Shell } from '../../hosts/shell.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { isInUse, LOCK } from '../log-dir/broker-lock.js'
import { HELD_META, HOLDING_LINE, HOLDING_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { posixCrc } from './checksums.js'
import { ASIDE, type Hold, type Machine, SCRATCH, stagingName } from './machine.js'
import { type BrokerDirs, PartitionRefusal, runningRefusal } from './request.js'

/** Syncing or removing a large file prints nothing. ms */
const SILENCE_MS = 900_000
/** A file is hashed in steps of this size, and each step prints one byte. */
const STEP_MIB = 16
const MIB = 1024 * 1024
/** That of coreutils 9 is thirty times as fast as md5sum. Some builds of busybox have none. */
const HAS_CKSUM = 'command -v cksum >/dev/null'

const inFolder = (names: readonly string[]): string => names.map((name) => quoted(`./${name}`)).join(' ')
/** Only with five digits does chmod clear the setgid bit of a directory. */
export const modeWord = (mode: number): string => mode.toString(8).padStart(5, '0')
const owned = (path: string, { uid, gid, mode }: Ownership, bits = 0o7777): string =>
  `chown ${uid}:${gid} ${pathWord(path)} && chmod ${modeWord(mode & bits)} ${pathWord(path)}`

/** @returns its output. @throws its last line as the system's error if it fails, with all of its `output` */
export async function run(shell: Shell, script: string, options?: ScriptOptions): Promise<string> {
  // Without the first command, dash drops this redirection from a group that holds only a subshell.
  const { status, output } = await shell.run(`{ :; ${script}; } 2>&1`, { silenceMs: SILENCE_MS, ...options })
  const text = String(output).trim()
  if (status === 0) return text
  const message = text.split(/[\n\0]/).at(-1) || `a command ended with ${status}`
  throw Object.assign(new Error(message), { code: 'EIO', output })
}

/** The host of a broker. It needs only `sh`, and coreutils or busybox. */
export function hostMachine(disks: Disks, broker: number): Machine {
  const read = (script: string, options?: ScriptOptions) => run(disks.shellOf(broker), script, options)
  const change = async (script: string) => void (await run(disks.writerOf(broker), script))
  return {
    async access(dir) {
      const checks = `[ -w ${pathWord(dir)} ] || echo EACCES; ${HAS_CKSUM} || md5sum >/dev/null; dd iflag=fullblock status=none`
      const [user, problem = null] = (await read(`id -u; ${checks}; :`)).split('\n')
      return { user: Number(user), problem }
    },
    async entries(folder, names) {
      if (names.length === 0) return []
      const lines = await read(`(cd ${pathWord(folder)} && stat -c '0x%f %s %b' ${inFolder(names)})`)
      return lines.split('\n').map((line) => {
        const [mode = 0, size = 0, blocks = 0] = line.split(' ').map(Number)
        return { mode, size, blocks }
      })
    },
    allocatedIn: async (folder) =>
      1024 * Number.parseInt(await read(`du -sk ${pathWord(folder)} 2>/dev/null || echo 0`), 10),
    makeDir: (path, owner) =>
      change(
        owner === null
          ? `(umask 77 && mkdir -p ${pathWord(path)})`
          : `mkdir -m 777 ${pathWord(path)} && ${owned(path, owner)}`,
      ),
    async create(path) {
      const file = pathWord(path)
      const create = `(umask 77 && set -C && : >${file}) && { ${HAS_CKSUM} && echo cksum || echo md5sum; }`
      const program = await run(disks.writerOf(broker), create)
      return {
        checksum: program === 'cksum' ? posixCrc() : createHash('md5'),
        write: (piece) => disks.writerOf(broker).append(pathOnHost(path), piece),
        extend: (end) => change(`dd of=${file} bs=1 seek=${end} status=none`),
        finish: (owner, modifiedAt) =>
          change(
            [
              ...(owner === null ? [] : [owned(path, owner, 0o666)]),
              ...(modifiedAt === null ? [] : [`touch -d @${modifiedAt} ${file}`]),
              // Busybox cannot drop a file from the page cache.
              `sync ${file} && { dd if=${file} iflag=nocache count=0 || :; }`,
            ].join(' && '),
          ),
        async readBack(onBytes) {
          let left = (await disks.stat(path)).size
          const step = `dd bs=${MIB} count=${STEP_MIB} iflag=fullblock status=none && printf . >&3`
          const steps = `n=${Math.ceil(left / (STEP_MIB * MIB))}; while [ $n -gt 0 ] && ${step}; do n=$((n - 1)); done`
          const onOutput = (count: number): void => {
            const bytes = Math.min(left, count * STEP_MIB * MIB)
            left -= bytes
            // A running script cannot be stopped. The caller's next report of progress throws again.
            try {
              onBytes(bytes)
            } catch {}
          }
          const text = await read(`{ { ${steps}; } <${file} | ${program}; } 3>&1`, { onOutput })
          return /^\.*([0-9a-f]+) /.exec(text)?.[1] ?? ''
        },
        close: async () => {},
      }
    },
    link: (from, names, to) => change(`(cd ${pathWord(from)} && ln ${inFolder(names)} ${pathWord(to)})`),
    rename: (from, to) => change(`mv -f ${pathWord(from)} ${pathWord(to)}`),
    remove: (path) => change(`rm -rf ${pathWord(path)}`),
    sync: (folder) => change(`sync ${pathWord(folder)}`),
    exchange(current, staged) {
      const [here, next, aside] = [current, staged, join(dirname(staged), ASIDE, basename(current))].map(pathWord)
      // With neither log in place, the shell must not go on to remove the staging folder.
      const second = `mv ${next} ${here} || { mv ${aside} ${here} || exit 1; false; }`
      return change(
        `[ -d ${next} ] && [ ! -e ${aside} ] && mv ${here} ${aside} && { ${second}; } && mv ${aside} ${next}`,
      )
    },
    hold: (target) => hold(disks, disks.writerOf(broker), target),
  }
}

/**
 * A shell cannot take Kafka's lock, so it replaces meta.properties until it ends. It keeps a directory open meanwhile,
 * which tells its hold from that of a killed shell. A half exchange is rolled back before any release.
 */
async function hold(disks: Disks, shell: Shell, { broker, dirs }: BrokerDirs): Promise<Hold> {
  const each = (script: string): string => `for d in ${dirs.map(pathWord).join(' ')}; do ${script} || return; done`
  const [meta, held, draft, lock] = [META_PROPERTIES, HELD_META, `${HELD_META}.new`, LOCK].map((name) => `"$d/${name}"`)
  const started = `broker ${broker} was started meanwhile`
  const asides = `"$d"/${stagingName('*')}/${SCRATCH}/${ASIDE}/*-[0-9]*`
  const rollBack = `for a in ${asides}; do [ ! -e "$a" ] || [ -e "$d/\${a##*/}" ] || mv "$a" "$d" || return; done`
  const rivals = `for f in /proc/[0-9]*/fd/8; do [ $f = /proc/$$/fd/8 ] || [ ! $f -ef "$d" ] || echo $f; done`
  const text = quoted(HOLDING_META.trimEnd())
  // On a full disk, the missing file alone holds the broker.
  const replace = `echo ${text} >${draft} && chmod 644 ${draft} && sync ${draft} && mv ${draft} ${meta} || rm -f ${draft}`
  const single = `isheld || [ ! -e ${held} ] || ! echo "$d has both ${META_PROPERTIES} and ${HELD_META}: keep one"`
  const functions = [
    `isheld() { h=; IFS= read -r h 2>/dev/null <${meta}; [ ! -e ${meta} ] || [ "$h" = ${quoted(HOLDING_LINE)} ]; }`,
    `locker() { l=; while read -r x; do case $x in *":$inode "*) l=\${x#* };; esac; done 2>/dev/null </proc/locks; }`,
    // Repeats the last `confirm` without a process or a round trip: the lock has not appeared, and has no new holder.
    `samelock() { if [ -z "$inode" ]; then [ ! -e ${lock} ]; else locker; [ "\${l:-$holder}" = "$holder" ]; fi; }`,
    `stillheld() { isheld && samelock || ! echo ${started}; }`,
    `rivals() { ${each(rivals)}; }`,
    `repair() { ${each(`${rollBack}; sync "$d"`)}; ${each(single)}; }`,
    `hold() { repair && ${each(`{ isheld || mv ${meta} ${held}; } && { ${replace}; } && sync "$d"`)}; }`,
    `unhold() { repair && ${each(`rm -f ${draft}; if [ -e ${held} ]; then mv -f ${held} ${meta}; elif isheld; then rm -f ${meta}; fi && sync "$d"`)}; }`,
  ]
  const signals = 'HUP INT PIPE TERM'
  const end = `trap - EXIT ${signals}; exec 8<&-`
  const [first = ''] = dirs.toSorted()
  const rival = /\d+/.exec(
    await run(shell, `${functions.join('; ')}; command exec 8<${pathWord(first)} && rivals`),
  )?.[0]
  if (rival !== undefined) {
    await run(shell, end)
    throw new RefusedError(
      'running',
      `Another copy or remedy uses ${first}. Wait for it, or stop process ${rival} on that host.`,
    )
  }
  const release = () => run(shell, `unhold; s=$?; ${end}; [ $s = 0 ]`)
  try {
    await run(shell, `trap "trap '' ${signals}; unhold >/dev/null 2>&1" EXIT; trap exit ${signals}; hold`)
    for (const dir of dirs) if (await isInUse(disks, dir)) throw runningRefusal(broker, dir)
  } catch (error) {
    await release().catch(() => {})
    throw error
  }
  return {
    async confirm(dir) {
      // A start script may write a meta.properties of its own.
      const note = `d=${pathWord(dir)}; inode=$(stat -L -c %i ${lock}); locker; holder=$l`
      const isHeld = (await shell.run(`${note}; isheld`)).status === 0
      if (!isHeld || (await isInUse(disks, dir))) throw new PartitionRefusal(started)
    },
    release: () =>
      release().then(
        () => {},
        (error: unknown) => {
          const cause = errorText(error).replace(/\.( Try again\.)?$/, '')
          throw new HostError(`${cause}. Run this again before broker ${broker} starts.`)
        },
      ),
  }
}
