import type { Action } from './step.js'

/** The phases of every recovery, in order. The steps change as answers arrive, but the phases stay the same. */
export type StepPhase = 'contain' | 'ask' | 'save' | 'restore' | 'replay' | 'replicate'

/** The general traits of a kind of step. No trait has a default, so a new kind compiles only once each is decided. */
interface Traits {
  readonly phase: StepPhase
  /**
   * What the step needs. operator: a person or a command of the profile does it, or it is a wait. cluster: the program
   * does it through a running broker. disks: the program needs only disks and the incident state.
   */
  readonly needs: 'operator' | 'cluster' | 'disks'
  /**
   * Whether the program changes the cluster or a broker's disk. Such a step is confirmed, is recorded in the incident's
   * timeline before it begins, and is refused by --read-only.
   */
  readonly writes: boolean
  /** Whether the kind alone makes a step need a typed phrase. `isRisky` in approval.ts adds the step's own risks. */
  readonly isRisky: boolean
  /** Whether the operator may skip the step and go on. `stepOf` in advise.ts overrides this for some steps. */
  readonly isOptional: boolean
}

export const STEP_TRAITS: Readonly<Record<Action['kind'], Traits>> = {
  fixRecord: { phase: 'contain', needs: 'operator', writes: false, isRisky: false, isOptional: false },
  restoreQuorum: { phase: 'contain', needs: 'operator', writes: false, isRisky: false, isOptional: false },
  rebuildQuorum: { phase: 'contain', needs: 'disks', writes: true, isRisky: true, isOptional: false },
  disableUnclean: { phase: 'contain', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  linkSegments: { phase: 'contain', needs: 'disks', writes: true, isRisky: false, isOptional: true },
  saveSegments: { phase: 'contain', needs: 'disks', writes: true, isRisky: false, isOptional: true },
  acknowledgeWiped: { phase: 'contain', needs: 'cluster', writes: false, isRisky: false, isOptional: false },
  restoreAssignments: { phase: 'contain', needs: 'cluster', writes: true, isRisky: false, isOptional: false },
  stop: { phase: 'contain', needs: 'operator', writes: false, isRisky: true, isOptional: false },
  declare: { phase: 'ask', needs: 'operator', writes: false, isRisky: false, isOptional: false },
  inspect: { phase: 'ask', needs: 'disks', writes: false, isRisky: false, isOptional: false },
  remedy: { phase: 'ask', needs: 'disks', writes: true, isRisky: false, isOptional: true },
  save: { phase: 'save', needs: 'cluster', writes: false, isRisky: false, isOptional: false },
  giveUp: { phase: 'save', needs: 'disks', writes: false, isRisky: false, isOptional: false },
  fix: { phase: 'restore', needs: 'disks', writes: false, isRisky: false, isOptional: true },
  copy: { phase: 'restore', needs: 'disks', writes: true, isRisky: true, isOptional: false },
  elect: { phase: 'restore', needs: 'cluster', writes: true, isRisky: true, isOptional: false },
  start: { phase: 'restore', needs: 'operator', writes: false, isRisky: false, isOptional: false },
  recreate: { phase: 'restore', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  reassign: { phase: 'restore', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  moveLeader: { phase: 'restore', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  cancelMoves: { phase: 'restore', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  addVoter: { phase: 'restore', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  returnLogs: { phase: 'restore', needs: 'operator', writes: false, isRisky: false, isOptional: true },
  chooseLeader: { phase: 'restore', needs: 'operator', writes: false, isRisky: false, isOptional: true },
  wait: { phase: 'restore', needs: 'operator', writes: false, isRisky: false, isOptional: true },
  restoreUnclean: { phase: 'restore', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  repeatDeletion: { phase: 'replay', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  abortTransactions: { phase: 'replay', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  repairReplicas: { phase: 'replay', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  rewind: { phase: 'replay', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  produce: { phase: 'replay', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
  replicate: { phase: 'replicate', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  unthrottle: { phase: 'replicate', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  preferLeaders: { phase: 'replicate', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  unregister: { phase: 'replicate', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
}
