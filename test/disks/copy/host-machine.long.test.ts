import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { copyLogs } from '../../../src/disks/copy/copy-logs.js'
import { HostError } from '../../../src/hosts/files.js'
import { hostsBehind, PREFIXES } from '../../hosts/prefixes.js'
import { contents, offsetsOf, outcomes, tree, writeDisks } from './disks.js'
import { betweenHosts, keptLog, place } from './places.js'

const CUTS = 24

describe.runIf(process.platform === 'linux').each(PREFIXES)('an interrupted copy to a host with %s', (_, prefix) => {
  const host = place(prefix)

  /**
   * Copies t-0 with the target's shell inside this script, checks what that leaves, and finishes or undoes the copy.
   * @returns what it left
   */
  async function interrupted(script: (root: string) => string, then: 'finish' | 'undo'): Promise<string> {
    const { root, source, target, folder, request: both } = await writeDisks()
    const [request, log] = [{ ...both, partitions: both.partitions.slice(0, 1) }, join(target, 't-0')]
    const [before, old, oldOffsets, copied] = [
      contents(target),
      tree(log),
      offsetsOf(target),
      tree(join(source, 't-0')),
    ]
    const wrapper = `[ {broker} = 2 ] || exec "$@"; ${script(root)}`
    const disks = hostsBehind([...prefix(), 'sh', '-c', wrapper, 'sh']).disks()
    const isDone = await copyLogs(betweenHosts(request, disks)).then(
      (result) => outcomes(result)[0] === 'copied',
      (error: Error) => {
        expect(error).toBeInstanceOf(HostError)
        expect(error.message).toMatch(/^[^\n]*host of node 2[^\n]*$/)
        return false
      },
    )
    const meta = join(target, 'meta.properties')
    const isHeld = !existsSync(meta) || !readFileSync(meta, 'utf8').includes('node.id=2')
    const inPlace = !existsSync(log)
      ? 'no'
      : 'producers' === Object.values(tree(log)).find((text) => text === 'producers')
        ? 'old'
        : 'new'
    if (inPlace === 'no') expect(isHeld).toBe(true)
    else {
      expect(tree(log)).toEqual(inPlace === 'old' ? old : copied)
      const own = inPlace === 'old' ? oldOffsets : [25, 0, 55, null]
      for (const [index, offset] of offsetsOf(target).entries())
        expect(offset ?? 0).toBeLessThanOrEqual(own[index] ?? 0)
    }
    if (inPlace !== 'old') expect(tree(keptLog(folder))).toEqual(old)

    if (then === 'undo' && existsSync(join(folder, 'copy.json'))) {
      await host.undoCopy(folder)
      expect(contents(target)).toEqual(before)
    } else {
      expect(outcomes(await host.copyLogs(request))).toEqual(['copied'])
      expect([tree(log), offsetsOf(target), tree(keptLog(folder))]).toEqual([copied, [25, 0, 55, null], old])
      const others = (files: object) => Object.keys(files).filter((name) => !name.startsWith('t-0/'))
      expect(others(contents(target)).sort()).toEqual(others(before).sort())
    }
    return isDone ? 'done' : `${inPlace} log${isHeld ? ', held' : ''}`
  }

  it('leaves one whole log and no hold wherever the connection is cut', async () => {
    let sent = ''
    await interrupted((root) => {
      sent = join(root, 'sent')
      return `tee ${sent} | "$@"`
    }, 'finish')
    const bytes = readFileSync(sent)
    const inData = bytes.indexOf('\n', bytes.indexOf(' append_input ')) + 30
    const cuts = [inData, ...Array.from({ length: CUTS }, (_, index) => Math.floor((bytes.length * index) / CUTS))]
    const left = new Set<string>()
    for (const [index, at] of cuts.entries()) {
      left.add(await interrupted(() => `dd bs=1 count=${at} status=none | "$@"`, index % 2 ? 'undo' : 'finish'))
    }
    expect(left).toEqual(new Set(['old log', 'new log']))
  })

  it.each([
    ['HUP', 'finish', ['old log', 'new log']],
    ['KILL', 'finish', ['old log, held', 'no log, held', 'new log, held', 'new log']],
    ['KILL', 'undo', ['old log, held', 'no log, held', 'new log, held', 'new log']],
  ] as const)('after SIG%s at any rename, a later run can %s it', async (signal, then, states) => {
    const [program = '', ...words] = prefix()
    const mv = String(
      execFileSync(program, [...words, 'sh', '-c', 'IFS=:; for d in $PATH; do ls $d/mv && break; done 2>&-']),
    ).trim()
    const left = new Set<string>()
    for (let call = 1; !left.has('done'); call += 1) {
      const signalling = (root: string): string => {
        const [bin, calls] = [join(root, 'bin'), join(root, 'calls')]
        mkdirSync(bin)
        const script = `${mv} "$@" || exit; echo >>${calls}; [ $(wc -l <${calls}) != ${call} ] || kill -${signal} $PPID`
        writeFileSync(join(bin, 'mv'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
        return `PATH=${bin}:$PATH exec "$@"`
      }
      left.add(await interrupted(signalling, then))
    }
    expect(left).toEqual(new Set([...states, 'done']))
  })
})
