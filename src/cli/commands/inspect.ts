import { checkNewFile, writeNewFile } from '../../lib/files/new-file.js'
import { STANDARD_STREAM } from '../../lib/standard-input.js'
import { inspectDirs } from '../../salvage/inspection/inspect-dirs.js'
import { inspectionDocument } from '../../salvage/inspection/inspection.js'
import { openLogDirs } from '../../salvage/log-dir/mounted-log-dir.js'
import { inspectionHeadline, inspectionReport } from '../../views/inspection.js'
import { documentText } from '../../views/render.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'

interface InspectOptions extends JsonOption {
  readonly logDir: readonly string[]
  readonly output?: string
  readonly all?: boolean
}

/** Damage is a finding and no failure: with exit 0 the inspection is complete. */
export const inspect: CommandHandler<InspectOptions> = async ({ output, interruption }, options) => {
  const isPiped = options.output === STANDARD_STREAM
  const file = isPiped ? null : (options.output ?? null)
  const dirs = await openLogDirs(options.logDir, {
    ifRunning: 'stop the broker first, or read it over the network with replicas',
  })
  if (file !== null) await checkNewFile(file)
  const inspection = await interruption.whileReading(inspectDirs(dirs, { now: new Date(), stop: interruption.signal }))
  if (file !== null) await writeNewFile(file, `${JSON.stringify(inspectionDocument(inspection))}\n`)
  const all = options.all === true
  if (isPiped) output.note(inspectionHeadline(inspection))
  if (isPiped || output.json) output.document(inspectionDocument(inspection))
  else output.text(documentText(inspectionReport(inspection, file, all), { width: output.columns, all }))
  return EXIT.done
}
