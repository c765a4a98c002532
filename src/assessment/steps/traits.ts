import type { Action } from './step.js'

/** The parts of every recovery. Steps come and go as answers arrive; the phases stay. */
export const PHASES = ['contain', 'ask', 'save', 'restore', 'replay'] as const
export type Phase = (typeof PHASES)[number]

/** What holds for every step of one kind. No trait has a default, so a new kind does not compile until each is decided. */
interface Traits {
  readonly phase: Phase
  /**
   * What it takes to do the step. operator: a person, a command of the profile, or time does it. cluster: the program
   * does it through a running broker. disks: the program does it on disks and the incident state alone.
   */
  readonly needs: 'operator' | 'cluster' | 'disks'
  /** The program changes the cluster or a broker's disk. Such a step is confirmed, journalled, and refused by --read-only. */
  readonly writes: boolean
  /** It can cost records or take a broker down, so its confirmation is a typed phrase. */
  readonly isRisky: boolean
  /** The recovery can go on without it. */
  readonly isOptional: boolean
}

export const TRAITS: Readonly<Record<Action['kind'], Traits>> = {
  fixRecord: { phase: 'contain', needs: 'operator', writes: false, isRisky: false, isOptional: false },
  restoreQuorum: { phase: 'contain', needs: 'operator', writes: false, isRisky: false, isOptional: false },
  disableUnclean: { phase: 'contain', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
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
  chooseLeader: { phase: 'restore', needs: 'operator', writes: false, isRisky: false, isOptional: true },
  wait: { phase: 'restore', needs: 'operator', writes: false, isRisky: false, isOptional: true },
  restoreUnclean: { phase: 'restore', needs: 'cluster', writes: true, isRisky: false, isOptional: true },
  produce: { phase: 'replay', needs: 'cluster', writes: true, isRisky: true, isOptional: true },
}
