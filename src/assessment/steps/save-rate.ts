/** The default limit of a save from one broker. It keeps the save from overloading a cluster that is already in trouble. */
export const DEFAULT_MAX_BYTES_PER_SECOND = 32_000_000
