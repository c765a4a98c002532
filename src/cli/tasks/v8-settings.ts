import { setFlagsFromString } from 'node:v8'

/**
 * Lets V8's heap grow by only half of its live size between two full collections. By default it grows to several times
 * that size. Reading the logs of 20,000 partitions then takes 800 MB instead of 400 MB, on a bastion host that may have
 * little memory.
 *
 * A replay may grow by 150 %, because its live heap is small and its file buffers count as growth. Example: with 20 MB
 * alive, 50 % allows only ten pieces of a file between two collections, which then take a quarter of the processor
 * time.
 */
export function keepMemoryLow([command, subcommand]: readonly string[]): void {
  setFlagsFromString(`--heap-growing-percent=${command === 'salvage' && subcommand === 'produce' ? 150 : 50}`)
}
