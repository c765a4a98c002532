import { createHash } from 'node:crypto'
import { basename, dirname, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { HostError, type Ownership } from '../../hosts/files.js'
import { pathWord, progressByDots, quoted, type ScriptOptions, type Shell } from '../../hosts/shell.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { isInUse, LOCK } from '../log-dir/broker-lock.js'
import { HELD_META, HOLDING_LINE, HOLDING_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { posixCrc } from './checksums.js'
import { ASIDE, type Hold, type Machine, SCRATCH, stagingName } from './machine.js'
import { type BrokerDirs, PartitionRefusal, runningRefusal } from './request.js'

/** How long a script may print nothing. Syncing or removing a large file is silent. */
const SILENCE_MS = 900_000
/** A file is hashed in steps of this size, and each step prints one byte. */
const STEP_MIB = 16
const MIB = 1024 * 1024
const COPY = { uses: 'disks/scripts/copy.sh' } as const
const HOLD = { uses: 'disks/scripts/hold.sh' } as const

const relativePathWords = (names: readonly string[]): string => names.map((name) => quoted(`./${name}`)).join(' ')

/** An owner and a mode, as `1000:1000 00644`. Only with five digits does chmod clear the setgid bit of a directory. */
export function ownerWords({ uid, gid, mode }: Ownership, bits = 0o7777): string {
  return `${uid}:${gid} ${(mode & bits).toString(8).padStart(5, '0')}`
}

/**
 * Runs a script, and returns its stdout and stderr.
 * @throws an EIO error if the script fails. Its message is the last line, and its `output` has all lines.
 */
export async function runOrThrow(shell: Shell, script: string, options?: ScriptOptions): Promise<string> {
  const { status, output } = await shell.run(`{ ${script}; } 2>&1`, { silenceMs: SILENCE_MS, ...options })
  const text = String(output).trim()
  if (status === 0) return text
  const message = text.split(/[\n\0]/).at(-1) || `a command ended with ${status}`
  throw Object.assign(new Error(message), { code: 'EIO', output })
}

/** Implements `Machine` on a broker's host. The host needs only `sh`, and coreutils or busybox. */
export function hostMachine(disks: Disks, broker: number): Machine {
  const read = (script: string, options?: ScriptOptions) =>
    runOrThrow(disks.shellOf(broker), script, { ...COPY, ...options })
  const change = async (script: string) => void (await runOrThrow(disks.writerOf(broker), script, COPY))
  return {
    async access(dir) {
      const [user, problem = null] = (await read(`check_access ${pathWord(dir)}`)).split('\n')
      return { user: Number(user), problem }
    },
    async entries(folder, names) {
      if (names.length === 0) return []
      const lines = await read(`stat_entries ${pathWord(folder)} ${relativePathWords(names)}`)
      return lines.split('\n').map((line) => {
        const [mode = 0, size = 0, blocks = 0] = line.split(' ').map(Number)
        return { mode, size, blocks }
      })
    },
    allocatedIn: async (folder) => 1024 * Number.parseInt(await read(`show_allocated ${pathWord(folder)}`), 10),
    makeDir: (path, owner) =>
      change(
        owner === null ? `make_private_dir ${pathWord(path)}` : `make_owned_dir ${pathWord(path)} ${ownerWords(owner)}`,
      ),
    async create(path) {
      const file = pathWord(path)
      const program = await runOrThrow(disks.writerOf(broker), `create_file ${file}`, COPY)
      return {
        checksum: program === 'cksum' ? posixCrc() : createHash('md5'),
        write: (piece) => disks.writerOf(broker).append(pathOnHost(path), piece),
        extend: (end) => change(`dd of=${file} bs=1 seek=${end} status=none`),
        finish: (owner, modifiedAt) =>
          change(`finish_file ${file} '${modifiedAt ?? ''}' ${owner === null ? '' : ownerWords(owner, 0o666)}`),
        async readBack(onBytes) {
          const { size } = await disks.stat(path)
          const steps = Math.ceil(size / (STEP_MIB * MIB))
          const onOutput = progressByDots(size, STEP_MIB * MIB, onBytes)
          const text = await read(`checksum_file ${file} ${program} ${steps} ${STEP_MIB}`, { onOutput })
          return /^\.*([0-9a-f]+) /.exec(text)?.[1] ?? ''
        },
        close: async () => {},
      }
    },
    link: (from, names, to) => change(`link_files ${pathWord(from)} ${pathWord(to)} ${relativePathWords(names)}`),
    rename: (from, to) => change(`mv -f ${pathWord(from)} ${pathWord(to)}`),
    remove: (path) => change(`rm -rf ${pathWord(path)}`),
    sync: (folder) => change(`sync ${pathWord(folder)}`),
    exchange(current, staged) {
      const aside = join(dirname(staged), ASIDE, basename(current))
      return change(`exchange_folders ${pathWord(current)} ${pathWord(staged)} ${pathWord(aside)}`)
    },
    hold: (target) => hold(disks, disks.writerOf(broker), target),
  }
}

/** Keeps the broker from starting by replacing its meta.properties, until the release or the shell's exit. */
async function hold(disks: Disks, shell: Shell, { broker, dirs }: BrokerDirs): Promise<Hold> {
  const started = `broker ${broker} was started meanwhile`
  const asides = `${stagingName('*')}/${SCRATCH}/${ASIDE}/*-[0-9]*`
  const [first = ''] = dirs.toSorted()
  const claim = [
    `set_hold_names ${[META_PROPERTIES, HELD_META, LOCK, asides].map(quoted).join(' ')}`,
    `set_hold_texts ${[HOLDING_META.trimEnd(), HOLDING_LINE, started].map(quoted).join(' ')}`,
    `set_hold_dirs ${dirs.map(pathWord).join(' ')}`,
    `claim_hold ${pathWord(first)}`,
  ]
  await disks.verifyHold(broker)
  // The claim prints the process id of any other shell that has claimed one of these directories.
  const rival = /\d+/.exec(await runOrThrow(shell, claim.join('; '), HOLD))?.[0]
  if (rival !== undefined) {
    await runOrThrow(shell, 'drop_claim', HOLD)
    throw new RefusedError(
      'running',
      `Another copy or remedy uses ${first}. Wait for it, or stop process ${rival} on that host.`,
    )
  }
  const release = () => runOrThrow(shell, 'release_hold', HOLD)
  try {
    await runOrThrow(shell, 'take_hold', HOLD)
    // From here on, a broker that starts exits at its meta.properties.
    await disks.verifyHold(broker)
    for (const dir of dirs) if (await isInUse(disks, dir)) throw runningRefusal(broker, dir)
  } catch (error) {
    await release().catch(() => {})
    throw error
  }
  return {
    async confirm(dir) {
      // A start script may write a meta.properties of its own.
      const isHeld = (await shell.run(`confirm_hold ${pathWord(dir)}`, HOLD)).status === 0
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
