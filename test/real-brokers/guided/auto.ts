import { expect, onTestFinished, vi } from 'vitest'
import { driveSession, ownFolders } from '../../../src/cli/tasks/driving.js'
import { withOperator } from '../../../src/cli/tasks/operator.js'
import { withSession } from '../../../src/cli/tasks/session.js'
import { Driver } from '../../../src/recovery/drive/driver.js'
import type { ConfirmationRequest, Operator } from '../../../src/recovery/drive/ports/operator.js'
import { contextOf } from '../../cli/in-process.js'
import { unwrapped } from '../../cli/played.js'
import type { Operated } from './stage.js'

/**
 * Runs Auto with the profile "site" of a state folder, for a person who answers truthfully and confirms everything.
 * Returns what that person had to confirm.
 */
export async function autoWithPerson(stage: Operated, home: string) {
  vi.stubEnv('KAFKA_RECOVERY_HOME', home)
  onTestFinished(() => void vi.unstubAllEnvs())
  const context = contextOf('kafka-recovery', false, stage.transcript, stage.transcript)
  const asked: ConfirmationRequest[] = []
  const { turn } = await withSession(context, { profile: 'site' }, (session) =>
    withOperator(context, { yes: true }, async (printing) => {
      const person: Operator = {
        ...printing,
        isPresent: true,
        takesTimeToAnswer: true,
        ask: async (questions) =>
          questions.map(({ action: { broker, question, logDir }, choices }) => {
            const { disks, logDirs } = stage.site.answer(broker, question, logDir)
            return { disks: disks in choices ? disks : null, paths: question === 'mount' ? [] : logDirs }
          }),
        async confirm(request) {
          if (request.kind !== 'step' || request.changes || request.phrase !== null) asked.push(request)
          await printing.confirm(request)
          return 'yes'
        },
      }
      const limits = { timeLimitMs: 120_000, pollMs: 500, maxBytesPerSecond: 0, folders: ownFolders() }
      return new Driver(driveSession(session, limits), person).runAuto(await session.read())
    }),
  )
  expect(turn).toBe('next')
  const confirmed = asked.map((request) => {
    if (request.kind === 'dryRun') return request.beyond ?? 'dry run'
    return request.kind === 'step' ? request.step.kind : request.kind
  })
  return { confirmed, said: unwrapped(stage.transcript.join('\n')) }
}
