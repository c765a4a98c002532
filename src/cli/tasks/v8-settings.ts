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

/**
 * Switches off two bets that V8 makes for long-running servers, and loses in a program that makes a few passes over
 * many partitions.
 *
 * Thousands of functions become hot for one pass each, and optimising all of them takes a fifth of the processor time.
 * So V8 waits 15 times as long. Loops over records still get there within milliseconds.
 *
 * Once the objects of one place in the code have outlived a collection, V8 allocates all later ones in the old
 * generation (pretenuring). The decoded responses of every later request then stay until a full collection.
 */
export function tuneForFewPasses(): void {
  setFlagsFromString('--invocation-count-for-turbofan=45000')
  setFlagsFromString('--no-allocation-site-pretenuring')
}
