import { ErrorCode, errorName } from '../../../protocol/error-codes.js'
import { UnknownRecordError } from '../../../protocol/metadata-log/record-frame.js'
import { MalformedMessageError } from '../../../protocol/schema/bytes.js'
import { TransportError } from '../../../protocol/transport/transport-error.js'
import { MalformedBatchError } from '../../../records/malformed-batch-error.js'
import { OffsetTooLargeError } from '../../offset.js'
import type { ReadProblem } from '../../snapshot.js'
import type { Probe } from './controller-links.js'
import { LogRefusedError } from './log-requests.js'

export function problem(code: ReadProblem['code'], text: string): ReadProblem {
  return { code, broker: null, text }
}

/** @param operation as kafka-acls.sh spells it */
export function notAllowed(what: string, operation: string): ReadProblem {
  return problem('permission', `not allowed to read ${what}: the controller login needs ${operation} on the cluster`)
}

/** One line for each part that a probe could not read. */
export function probeProblems({ isActive, clusterError, quorum }: Probe): ReadProblem[] {
  const problems: ReadProblem[] = []
  // A controller demands Alter for DescribeCluster, where a broker demands nothing (KIP-919).
  if (clusterError === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    problems.push(notAllowed("the cluster id and the controllers' addresses", 'Alter'))
  } else if (clusterError !== 0) {
    problems.push(problem('unreadable', `the controller answered DescribeCluster with ${errorName(clusterError)}`))
  }
  if (quorum === 'notAllowed') problems.push(notAllowed('the controller quorum', 'Describe'))
  if (isActive) return problems
  if (clusterError === 0) {
    problems.push(problem('noQuorum', 'no active controller answers: the quorum has no leader, or it is unreachable'))
  } else if (quorum !== 'notAllowed') {
    problems.push(problem('noQuorum', 'none of the named controllers is active: name all of them'))
  }
  return problems
}

/** Why the metadata log gave no image. @throws the error itself if it is a defect of this program */
export function logProblem(error: unknown): ReadProblem {
  if (error instanceof UnknownRecordError) {
    const text = `the metadata log has ${error.message}, which this version cannot read: upgrade kafka-recovery`
    return problem('unsupported', text)
  }
  if (error instanceof LogRefusedError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    return notAllowed('the metadata log', 'ClusterAction')
  }
  const expected = [LogRefusedError, TransportError, MalformedMessageError, MalformedBatchError, OffsetTooLargeError]
  if (!(error instanceof Error) || !expected.some((kind) => error instanceof kind)) throw error
  return problem('unreadable', `the metadata log could not be read: ${error.message}`)
}
