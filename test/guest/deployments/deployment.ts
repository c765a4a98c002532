/** Three combined nodes under one supervisor in the guest. All deployments use the same ports, so one runs at a time. */
export interface Deployment {
  readonly name: string
  /** All that the operator tells the program about the deployment, and the folder in which it is run. */
  readonly options: readonly string[]
  readonly folder: string
  /** Starts the nodes on new disks, and does not wait for them. */
  create(): Promise<void>
  /** Removes the nodes, their disks and whatever a recovery has left, from any state. */
  remove(): Promise<void>
  /** The node's log directory, as a path in the guest. */
  logDirOf(node: number): string
  processOf(node: number): Promise<{ readonly pid: number; readonly restarts: number }>
  outputOf(node: number): Promise<string>
  /** Everything that a recovery must leave as it found it. */
  describe(): Promise<unknown>
}
