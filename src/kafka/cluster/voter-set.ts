export interface VoterListener {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** A member of a voter set. A static quorum knows it by its id alone, and a dynamic one (KIP-853) by its directory too. */
export interface VoterEntry {
  readonly id: number
  /** Null in a static quorum. */
  readonly directoryId: string | null
  /** Empty if its address is unknown. */
  readonly listeners: readonly VoterListener[]
}

/** A node that is to become a voter. `replaces` is the directory id under which the voter set has it now, if any. */
export interface VoterChange extends VoterEntry {
  readonly directoryId: string
  readonly replaces: string | null
}

/** The entries of controller.quorum.voters, which have the form `id@host:port` and name no listener. */
export function staticVotersIn(entries: readonly string[]): VoterEntry[] {
  return entries.flatMap((entry) => {
    const [, id, host = '', port] = /^(\d+)@(?:\[?(.*?)\]?:(\d+)$)?/.exec(entry) ?? []
    const listeners = port === undefined ? [] : [{ name: '', host, port: Number(port) }]
    return id === undefined ? [] : { id: Number(id), directoryId: null, listeners }
  })
}

export function isDynamic(voters: readonly Partial<Pick<VoterEntry, 'directoryId'>>[] | null): boolean {
  return voters?.some(({ directoryId }) => directoryId != null) === true
}

/** How many of this number of voters elect a leader, and commit a record. */
export function majorityAmong(voters: number): number {
  return Math.floor(voters / 2) + 1
}
