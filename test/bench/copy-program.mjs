// One copy in a process of its own, for copy.bench.ts. It prints the seconds. BENCH_DIST names another build.
const dist = process.env.BENCH_DIST ?? '../../dist'
const { copyLogs } = await import(`${dist}/disks/copy/copy-logs.js`)
const { Hosts } = await import(`${dist}/hosts/hosts.js`)

const { request, hostPrefix } = JSON.parse(process.argv[2])
const start = performance.now()
const { partitions } = await copyLogs({ ...request, disks: new Hosts({ hostPrefix }).disks() })
if (partitions[0].outcome !== 'copied') throw new Error(JSON.stringify(partitions))
console.log((performance.now() - start) / 1000)
