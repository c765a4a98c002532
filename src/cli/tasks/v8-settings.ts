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
