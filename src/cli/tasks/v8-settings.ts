import { setFlagsFromString } from 'node:v8'

/**
 * V8 lets a heap grow to several times of what is alive before it cleans up: on a bastion host with little memory that is the
 * difference between 400 MB and 800 MB while the logs of 20,000 partitions are read.
 * It may grow by half instead.
 *
 * A replay gets more room, because its heap is small and buffers count as growth. Example: with 20 MB alive, half allows
 * only ten pieces of a file between two full collections, and those then take about a quarter of the processor time.
 */
export function keepMemoryLow([command, subcommand]: readonly string[]): void {
  setFlagsFromString(`--heap-growing-percent=${command === 'salvage' && subcommand === 'produce' ? 150 : 50}`)
}

const COMMANDS_THAT_ASSESS: readonly (string | undefined)[] = ['status', 'plan', 'declare']

/**
 * Makes V8 inline less in the commands that assess a cluster and then end. On a large cluster, hundreds of functions
 * become hot for one pass over the partitions. With V8's usual budget of 920, compiling them takes more processor time
 * than it saves: 40% of all that `plan` needs for 100,000 partitions (measured on Node.js 20).
 *
 * A command that saves records, such as `elect`, keeps the usual budget, because the loops over records are half as fast without it.
 */
export function limitInlining(argv: readonly string[]): void {
  if (!COMMANDS_THAT_ASSESS.includes(argv[0])) return
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=100')
}
