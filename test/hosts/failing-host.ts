import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { salvageFolder } from '../salvage/take/salvage-bench.js'

/** What `dd` does in place of a read. A bad sector needs a block device, so a script in front of the real one plays it. */
const READ_FAULTS = {
  hangs: 'while [ -e "$here/reads" ]; do sleep 0.2; done; exit 1',
  'is killed': 'kill -9 $$',
  'times out': 'echo "dd: error reading: Connection timed out" >&2; exit 1',
  'meets a bad sector': 'echo "dd: error reading: Input/output error" >&2; exit 1',
}

/** A real shell on this machine, whose connection and reads fail on demand. */
export function failingHost() {
  const here = salvageFolder()
  mkdirSync(join(here, 'bin'), { recursive: true })
  const script = (name: string, ...lines: string[]) =>
    writeFileSync(join(here, name), ['#!/bin/sh', `here='${here}'`, ...lines].join('\n'), { mode: 0o755 })
  script(
    'login',
    '[ -e "$here/down" ] && exit 255',
    '[ -e "$here/cut" ] || PATH=$here/bin:$PATH exec sh',
    '. "$here/cut"',
    // The program starts the prefix in a process group of its own.
    'sh | { stdbuf -o0 head -c "$bytes"; kill 0; }',
  )
  script('bin/dd', '[ -e "$here/reads" ] && . "$here/reads"', `PATH='${process.env.PATH}' exec dd "$@"`)
  return {
    prefix: [join(here, 'login')],
    /** The next connection ends after so many bytes. */
    cutAfter(bytes: number, then: 'returns' | 'stays down'): void {
      script('cut', `bytes=${bytes}`, then === 'returns' ? 'rm "$here/cut"' : ': >"$here/down"')
    },
    /** Every read of a segment that includes this byte fails. */
    failAt(byte: number, fault: keyof typeof READ_FAULTS): void {
      const isHit = `[ $((bs * skip)) -le ${byte} ] && [ $((bs * (skip + count))) -gt ${byte} ]`
      script('reads', 'eval "$2 $3 $4"', `case $1 in *.log) if ${isHit}; then ${READ_FAULTS[fault]}; fi;; esac`)
    },
    repair(): void {
      for (const name of ['cut', 'down', 'reads']) rmSync(join(here, name), { force: true })
    },
  }
}
