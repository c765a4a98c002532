interface Place {
  readonly topic: string
  readonly partition: number
}

/** A consumer group, as its coordinator knows it. */
export interface SimulatedGroup {
  readonly id: string
  readonly type?: 'classic' | 'consumer' | 'share' | 'streams' | undefined
  /** Whether the user may not access the group (GROUP_AUTHORIZATION_FAILED). */
  readonly refused?: boolean | undefined
  /** Whether the group has members, so that an administrator cannot set its offsets. */
  readonly active?: boolean | undefined
  readonly offsets: readonly (Place & {
    readonly offset: number
    readonly leaderEpoch?: number | undefined
    readonly startOffset?: number | undefined
  })[]
}

export interface SimulatedTransaction {
  readonly transactionalId: string
  readonly producerId: number
  readonly state: string
  /** Whether the user may not describe this transactional id, so that its coordinator does not list it. */
  readonly refused?: boolean | undefined
  /**
   * `start` is the offset of the transaction's first record, and `endMarker` that of its commit or abort marker.
   * `isAborted` is set once an administrator has aborted it.
   */
  readonly partitions: readonly (Place & {
    readonly start: number
    readonly endMarker?: number | undefined
    readonly isAborted?: true
  })[]
}
