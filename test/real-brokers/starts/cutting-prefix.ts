import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../harness/until.js'
import type { Cut } from './cases.js'

/** A remedy changes a disk with these, and syncs after its changes. */
const COMMANDS = ['mv', 'cp', 'ln', 'rm', 'rmdir', 'mkdir', 'chown', 'chmod', 'truncate', 'touch', 'sync']

/** A host prefix for this machine that counts the commands which change a disk, and can end its shell before one. */
export class CuttingPrefix {
  readonly command: string

  constructor(private readonly folder: string) {
    const bin = join(folder, 'bin')
    mkdirSync(bin, { recursive: true })
    this.command = join(folder, 'prefix')
    writeFileSync(this.command, `#!/bin/sh\nexport PATH=${bin}:$PATH CUT_SHELL=$$\nexec "$@"\n`, { mode: 0o755 })
    for (const name of COMMANDS) {
      const real = String(execFileSync('sh', ['-c', `command -v ${name}`])).trim()
      const script = [
        '#!/bin/sh',
        `read -r count at signal <${folder}/plan`,
        `echo $((count + 1)) $at $signal >${folder}/plan`,
        `[ "$count" = "$at" ] || exec ${real} "$@"`,
        `echo "$CUT_SHELL ${name} $*" >${folder}/cut`,
        'kill -s "$signal" "$CUT_SHELL"',
        'exit 1',
      ]
      writeFileSync(join(bin, name), `${script.join('\n')}\n`, { mode: 0o755 })
    }
    this.plan()
  }

  /** Counts from zero again, and cuts before the command with this number. */
  plan(at = -1, signal: Cut['signal'] = 'HUP'): void {
    rmSync(join(this.folder, 'cut'), { force: true })
    writeFileSync(join(this.folder, 'plan'), `0 ${at} ${signal}\n`)
  }

  get count(): number {
    return Number.parseInt(readFileSync(join(this.folder, 'plan'), 'utf8'), 10)
  }

  /** Waits for the shell that was cut to finish its traps, and gives the command that it missed. Null: none was cut. */
  async missedCommand(): Promise<string | null> {
    if (!existsSync(join(this.folder, 'cut'))) return null
    const [pid, ...words] = readFileSync(join(this.folder, 'cut'), 'utf8').trim().split(' ')
    const stat = `/proc/${pid}/stat`
    const hasEnded = () => !existsSync(stat) || /\) Z /.test(readFileSync(stat, 'utf8'))
    await until('the shell to end', () => (hasEnded() ? { done: undefined } : { seen: pid }), { everyMs: 5 })
    return words.join(' ')
  }
}
