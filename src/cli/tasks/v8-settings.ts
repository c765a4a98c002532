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

/**
 * Makes V8 wait 15 times as long before it optimises a function. On a large cluster, thousands of functions become hot
 * for a few passes over the partitions, and compiling them takes 40% of a recovery's processor time. Loops over records
 * still get there within milliseconds.
 */
export function optimiseLate(): void {
  setFlagsFromString('--invocation-count-for-turbofan=45000')
}
