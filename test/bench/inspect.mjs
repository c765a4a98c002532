// `inspect` on the disk of a killed broker with 4,000 partitions, beside a program that only opens the same files
// (npm run build first). Each log has an active segment of 125 KiB with padded indexes, which is checked whole because it
// is unflushed. Its two closed segments of 512 MiB are holes, which a reader of flushed segments would report as damage.
import { spawnSync } from 'node:child_process'
import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { encodeBatch } from '../../dist/kafka/records/encode-batch.js'

const PARTITIONS = Number(process.env.BENCH_PARTITIONS ?? 4_000)
const RUNS = 3
/** The offsets of a closed segment. */
const BATCHES = 4_096
const SEGMENT_BYTES = 512 * 1024 * 1024
const ACTIVE_BASE = 2 * BATCHES
const END = ACTIVE_BASE + 8
const INDEX_BYTES = 10 * 1024 * 1024

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url))
const folder = mkdtempSync(join(tmpdir(), 'bench-inspect-'))
const disk = join(folder, 'disk')

const OPEN_ALL = `
  import { open, readdir } from 'node:fs/promises'
  const folders = (await readdir(${JSON.stringify(disk)}, { withFileTypes: true })).filter((entry) => entry.isDirectory()).values()
  await Promise.all(Array.from({ length: 16 }, async () => {
    for (const { name } of folders) {
      const log = ${JSON.stringify(disk)} + '/' + name
      for (const file of await readdir(log)) {
        const handle = await open(log + '/' + file)
        await handle.stat()
        await handle.close()
      }
    }
  }))`

try {
  writeDisk()
  console.log(`${PARTITIONS} partitions, Node ${process.version}, files in the page cache; medians of ${RUNS}`)
  console.log('command          seconds  processor s  peak MB')
  const output = join(folder, 'inspection.json')
  measure('open each file', ['--input-type=module', '--eval', OPEN_ALL])
  measure('inspect', [path('../../bin/kafka-recovery.js'), 'inspect', '--log-dir', disk, '--output', output], output)
  const { logs } = JSON.parse(readFileSync(output, 'utf8')).directories[0]
  const right = logs.filter(({ offsets, damage }) => offsets.logEndOffset === END && damage.length === 0)
  if (right.length !== PARTITIONS) throw new Error(`only ${right.length} logs were read correctly`)
} finally {
  rmSync(folder, { recursive: true })
}

function measure(name, args, output = null) {
  const env = { ...process.env, HOOK_FILE: join(folder, 'usage.json') }
  const results = Array.from({ length: RUNS }, () => {
    if (output !== null) rmSync(output, { force: true })
    const start = performance.now()
    const { status, stderr } = spawnSync(process.execPath, ['--import', path('client-hook.mjs'), ...args], { env })
    if (status !== 0) throw new Error(`${name}: ${stderr}`)
    return { seconds: (performance.now() - start) / 1000, ...JSON.parse(readFileSync(env.HOOK_FILE, 'utf8')) }
  })
  const median = (key, digits, width) =>
    results
      .map((result) => result[key])
      .sort((a, b) => a - b)
      [RUNS >> 1].toFixed(digits)
      .padStart(width)
  console.log(
    `${name.padEnd(15)} ${median('seconds', 2, 8)} ${median('processorSeconds', 2, 12)} ${median('peakMb', 0, 8)}`,
  )
}

function writeDisk() {
  const batches = Array.from({ length: END - ACTIVE_BASE }, (_, n) => {
    const record = { offset: ACTIVE_BASE + n, timestamp: 1, key: null, value: Buffer.alloc(16_000), headers: [] }
    return encodeBatch({ records: [record], leaderEpoch: 3, compression: 'none' })
  })
  const active = Buffer.concat(batches)
  const index = Buffer.alloc((batches.length - 1) * 8)
  for (let n = 1; n < batches.length; n += 1) {
    index.writeInt32BE(n, (n - 1) * 8)
    index.writeInt32BE(n * batches[0].length, (n - 1) * 8 + 4)
  }
  mkdirSync(disk)
  writeFileSync(join(disk, 'meta.properties'), 'version=1\nnode.id=1\ncluster.id=bench\n')
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition)
  for (const [kind, offset] of Object.entries({ 'recovery-point': ACTIVE_BASE, replication: END - 1 })) {
    const lines = partitions.map((partition) => `bench ${partition} ${offset}\n`)
    writeFileSync(join(disk, `${kind}-offset-checkpoint`), `0\n${PARTITIONS}\n${lines.join('')}`)
  }
  for (const partition of partitions) {
    const log = join(disk, `bench-${partition}`)
    const named = (base, suffix) => join(log, String(base).padStart(20, '0') + suffix)
    mkdirSync(log)
    writeFileSync(join(log, 'partition.metadata'), 'version: 0\ntopic_id: 3X4PeWvbSnO1tCMm5rPRyA')
    writeFileSync(join(log, 'leader-epoch-checkpoint'), `0\n2\n0 0\n3 ${BATCHES}\n`)
    for (const base of [0, BATCHES]) {
      for (const suffix of ['.log', '.index', '.timeindex'])
        sparse(named(base, suffix), suffix === '.log' ? SEGMENT_BYTES : 24)
    }
    sparse(named(ACTIVE_BASE, '.snapshot'), 10)
    sparse(named(ACTIVE_BASE, '.log'), active.length, active)
    sparse(named(ACTIVE_BASE, '.index'), INDEX_BYTES, index)
    sparse(named(ACTIVE_BASE, '.timeindex'), INDEX_BYTES - (INDEX_BYTES % 12))
  }
}

function sparse(file, size, bytes = Buffer.alloc(0)) {
  const descriptor = openSync(file, 'w')
  ftruncateSync(descriptor, size)
  writeSync(descriptor, bytes)
  closeSync(descriptor)
}
