import { ErrorCode } from '../protocol/error-codes.js'
import { AddRaftVoter, RemoveRaftVoter } from '../protocol/rpc/raft-voters.js'
import type { ClusterSession } from './session.js'
import type { VoterChange } from './voter-set.js'
import { refuseTopLevelError, write } from './write.js'

/**
 * Makes a node a voter of a dynamic quorum. Kafka takes each id only once, so an entry with its former directory is
 * removed first. A controller with auto-join may do both by itself, so neither a missing old entry nor an existing new
 * one is an error.
 * @throws RequestFailedError
 */
export async function addVoter(
  session: ClusterSession,
  { id: voterId, directoryId, listeners, replaces }: VoterChange,
  timeoutMs: number,
): Promise<void> {
  const voter = { clusterId: await session.clusterId(), voterId }
  if (replaces !== null) {
    const { body } = await write(session, RemoveRaftVoter, timeoutMs, () => ({ ...voter, voterDirectoryId: replaces }))
    if (body.errorCode !== ErrorCode.VOTER_NOT_FOUND)
      refuseTopLevelError(RemoveRaftVoter.name, body.errorCode, body.errorMessage)
  }
  const request = { ...voter, timeoutMs, voterDirectoryId: directoryId, listeners }
  const { body } = await write(session, AddRaftVoter, timeoutMs, () => request)
  session.forgetQuorum()
  if (body.errorCode !== ErrorCode.DUPLICATE_VOTER)
    refuseTopLevelError(AddRaftVoter.name, body.errorCode, body.errorMessage)
}
