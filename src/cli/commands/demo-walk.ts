import { join } from 'node:path'
import type { Assessment } from '../../assessment/assessment.js'
import { statusOf } from '../../assessment/status.js'
import { shortfallOf } from '../../incident/outcome/outcome.js'
import { totalsOf } from '../../incident/outcome/totals.js'
import { Driver } from '../../recovery/drive/driver.js'
import type { Operator } from '../../recovery/drive/ports/operator.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { incidentSummaryOf } from '../../views/incident-summary.js'
import { endLines } from '../../views/recover-text.js'
import { factLines } from '../../views/status-screen.js'
import { labelled, screenWidth } from '../../views/steps-text.js'
import { statusToJson } from '../json/status-json.js'
import { stepsToJson } from '../json/steps-json.js'
import type { CommandContext } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { demoOperator, type Stage } from '../tasks/demo-operator.js'
import { driveSession } from '../tasks/driving.js'
import { DEMO_PORTS } from '../tasks/incident-ports.js'
import { withOperator } from '../tasks/operator.js'
import { liveAssessmentOf, type Session, withSession } from '../tasks/session.js'
import { say } from '../tasks/step-printer.js'

/** Runs `recover` on a simulated cluster, with a scripted operator. */
export function playRecovery(context: CommandContext, connection: ConnectionOptions, stage: Stage): Promise<number> {
  const played = (session: Session): Promise<number> =>
    withOperator(context, { yes: true, isCompact: true }, (printing) =>
      play(context, session, stage, demoOperator(stage, printing)),
    )
  return withSession(context, connection, played, stage.folder, DEMO_PORTS)
}

async function play({ output }: CommandContext, session: Session, stage: Stage, operator: Operator): Promise<number> {
  const { simulator, scenario, folder } = stage
  const folders = {
    salvages: join(folder, 'salvages'),
    salvageIndex: join(folder, 'index'),
    reports: join(folder, 'reports'),
  }
  const limits = { timeLimitMs: 60_000, pollMs: 200, maxBytesPerSecond: 0, folders }
  const driver = new Driver(driveSession(session, limits), operator)
  const width = screenWidth(output.columns)
  const tell = (text: string): void => say(output, ...labelled('', text, 0, width))
  tell(`${scenario.clusterId}: the demo runs "recover" and answers its questions.`)
  for (const { failLogDir } of scenario.events ?? []) {
    if (failLogDir === undefined) continue
    await simulator.apply({ failLogDir })
    tell(`${failLogDir.path} on broker ${failLogDir.broker} fails now.`)
  }
  const first = await session.read()
  const before = liveAssessmentOf(first)
  say(output, ...factLines(statusOf(before.reading), before, width), '')

  const { lastAssessed, turn } = await driver.runAuto(first)
  const after = liveAssessmentOf(lastAssessed)
  // The salvages are removed with the demo's folder, and its outage has lasted only as long as the demo.
  const summary = {
    ...incidentSummaryOf(after.incident.progress, after.reading.missingFolders),
    folders: [],
    outages: [],
  }
  say(output, '')
  if (turn === 'next') say(output, ...endLines(after, summary, width))
  else tell('The demo cannot do this step, and stops here.')
  if (scenario.teaches !== undefined) tell(`Lesson: ${scenario.teaches}.`)
  if (output.json) output.document(demoToJson(before, after))
  return turn === 'next' && shortfallOf(after) === null ? EXIT.done : EXIT.failed
}

function demoToJson(before: Assessment, after: Assessment): object {
  return {
    status: statusToJson(before, null, []),
    statusAfter: statusToJson(after, null, []),
    steps: stepsToJson(after),
    totals: totalsOf(after.incident.progress, after.reading.missingFolders),
  }
}
