/** One value for each cluster, kept between runs and shared by all processes that use the same state folder. */
export interface ClusterStore<T> {
  /** Rejects with one line if the stored value is damaged, has a newer format or cannot be read. */
  load(clusterId: string): Promise<T>
  /**
   * Reads, changes and writes as one step, so that no other writer's change is lost. Nothing is written if `change`
   * returns its argument. `change` runs again if another writer came first; only its last result counts.
   * Rejects as `load` does, and within seconds if the value cannot be locked or written; the stored value stays then.
   * @returns the value that is stored now
   */
  update(clusterId: string, change: (kept: T) => T): Promise<T>
}
