// A host prefix for this machine: `node distant-shell.mjs DELAY_MS REPORT sh`. It holds every byte back for that time on each way, however many are
// under way. Before it passes an answer on, it writes to REPORT-PID how many round trips have followed each other.
import { spawn } from 'node:child_process'
import { openSync, writeSync } from 'node:fs'

const [delayMs, report, program, ...args] = process.argv.slice(2)
/** It begins each script and ends each answer. */
const MARKER = /%[0-9a-f]{32}/g
const MARKER_LENGTH = 33

const file = openSync(`${report}-${process.pid}`, 'w')
const shell = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] })
const later = (action) => setTimeout(action, Number(delayMs))
/** Of each script: one more than that of the last answer which had arrived when it was sent. */
const rounds = []
let [answers, reached] = [0, 0]

const [scriptsIn, answersIn] = [counter(), counter()]
process.stdin.on('data', (bytes) => {
  for (let left = scriptsIn(bytes); left > 0; left -= 1) rounds.push(reached + 1)
  later(() => shell.stdin.write(bytes))
})
shell.stdout.on('data', (bytes) =>
  later(() => {
    answers += answersIn(bytes)
    const round = rounds[answers - 1] ?? 0
    if (round > reached) writeSync(file, String(round), 0)
    reached = round
    process.stdout.write(bytes)
  }),
)
process.stdin.on('end', () => later(() => shell.stdin.end()))
shell.on('close', () => later(() => process.stdin.destroy()))
for (const stream of [shell.stdin, process.stdout]) stream.on('error', () => {})

/** Counts the markers in the pieces of one stream. */
function counter() {
  let rest = ''
  return (bytes) => {
    const text = rest + bytes.toString('latin1')
    rest = text.slice(1 - MARKER_LENGTH)
    return text.match(MARKER)?.length ?? 0
  }
}
