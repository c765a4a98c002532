/** Replaced by `openPartitions`. */
export function scopeParams({ broker }: { readonly group: 'all'; readonly broker?: number }): Record<string, string> {
  return { isOffline: 'true', ...(broker === undefined ? {} : { broker: String(broker) }) }
}
