// A copy of 0.5 GB over a log of the same size, beside the plain commands (npm run build first). The ssh rows need root
// and openssh-server. BENCH_ROWS picks rows by a part of their names.
import { execFileSync } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { it, onTestFinished } from 'vitest'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { seenLog, segmentName } from '../disks/copy/disks.js'
import { startSshServer } from '../system/ssh/ssh-server.js'

const [BATCHES, RECORDS, VALUE_BYTES, RUNS] = [31_000, 16, 1_000, 3]
const END = BATCHES * RECORDS
const SEGMENT = `large-0/${segmentName(0)}`
const here = (name: string) => fileURLToPath(new URL(name, import.meta.url))
const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1]!

function writeDisk(dir: string, broker: number): void {
  mkdirSync(join(dir, 'large-0'), { recursive: true })
  writeFileSync(join(dir, 'meta.properties'), `node.id=${broker}\ncluster.id=bench\n`)
  writeFileSync(join(dir, 'large-0', 'leader-epoch-checkpoint'), '0\n1\n0 0\n')
  const record = { timestamp: 1, key: null, value: Buffer.alloc(VALUE_BYTES, broker), headers: [] }
  const batch = encodeBatch({
    records: Array.from({ length: RECORDS }, (_, offset) => ({ ...record, offset })),
    leaderEpoch: 0,
  })
  const index = Buffer.alloc((BATCHES - 1) * 8)
  for (let n = 0; n < BATCHES; n += 1) {
    batch.writeBigInt64BE(BigInt(n * RECORDS))
    appendFileSync(join(dir, SEGMENT), batch)
    if (n > 0) index.writeInt32BE(n * batch.length, index.writeInt32BE((n + 1) * RECORDS - 1, (n - 1) * 8))
  }
  writeFileSync(join(dir, 'large-0', segmentName(0, '.index')), index)
}

it('copies 0.5 GB', async () => {
  const root = mkdtempSync(join(tmpdir(), 'bench-copy-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const server = process.geteuid?.() === 0 && existsSync('/usr/sbin/sshd') ? await startSshServer() : null
  onTestFinished(() => server?.stop())
  const sh = (script: string) => execFileSync('sh', ['-ec', script], { cwd: root })
  writeDisk(join(root, 'source'), 1)
  writeDisk(join(root, 'old'), 2)
  const [ssh, from, to] = [server?.prefix.join(' '), join(root, 'source', SEGMENT), join(root, 'plain')]
  const rows = [
    ['on one disk', '', '', `cp ${from} ${to}; sync ${to}`],
    ['from a host', 'broker-1:', '', `${ssh} cat ${from} >${to}; sync ${to}`],
    ['to a host', '', 'broker-2:', `${ssh} 'cat >${to}; sync ${to}' <${from}`],
    ['between hosts', 'broker-1:', 'broker-2:', `${ssh} cat ${from} | ${ssh} 'cat >${to}; sync ${to}'`],
  ] as const
  console.log(`Node ${process.version}, source in the page cache; medians of ${RUNS}`)
  console.log('copy           seconds  plain s  ratio  processor s  peak MB  load')
  for (const [name, sourceHost, targetHost, plain] of rows.slice(0, server === null ? 1 : undefined)) {
    if (!name.includes(process.env.BENCH_ROWS ?? '')) continue
    const logOf = (broker: number) => ({ ...seenLog(broker, [0, 1]), logEndOffset: END })
    const request = {
      clusterId: 'bench',
      source: { broker: 1, dirs: [sourceHost + join(root, 'source')] },
      target: { broker: 2, dirs: [targetHost + join(root, 'target')] },
      partitions: [{ topic: 'large', partition: 0, topicId: null, source: logOf(1), target: logOf(2) }],
      folder: join(root, 'kept'),
    }
    const runs = Array.from({ length: RUNS }, () => {
      sh('rm -rf target kept plain kafka-recovery-*; cp -al old target; sync -f .')
      const start = performance.now()
      sh(plain)
      const plainSeconds = (performance.now() - start) / 1000
      const args = ['--import', here('client-hook.mjs'), here('copy-program.mjs')]
      const env = { ...process.env, HOOK_FILE: join(root, 'usage.json') }
      const seconds = Number(
        execFileSync(process.execPath, [...args, JSON.stringify({ request, hostPrefix: server?.prefix })], { env }),
      )
      sh(`cmp ${from} target/${SEGMENT}`)
      return {
        seconds,
        plainSeconds,
        ratio: seconds / plainSeconds,
        ...JSON.parse(readFileSync(env.HOOK_FILE, 'utf8')),
      }
    })
    const widths = { seconds: 8, plainSeconds: 9, ratio: 7, processorSeconds: 13, peakMb: 9 }
    const cells = Object.entries(widths).map(([key, width]) =>
      median(runs.map((run) => run[key]))
        .toFixed(1)
        .padStart(width),
    )
    console.log(`${name.padEnd(14)}${cells.join('')}${loadavg()[0]!.toFixed(1).padStart(6)}`)
  }
})
