import { type Gate, gateLines } from '../../assessment/repair/gate.js'
import type { RepairReading } from '../../assessment/repair/reading.js'
import { repairWords } from '../../assessment/repair/repair-step.js'
import { disksToSave } from '../../incident/detectors/unread-disks-advice.js'
import { nodeDirectoriesStore } from '../../incident/seen-placements-file.js'
import { type BrokerRepairs, readBrokerRepairs } from '../../recovery/repair/read-broker-repairs.js'
import { clusterHeading } from '../../views/text/cluster-heading.js'
import { columns } from '../../views/text/columns.js'
import { runLines } from '../../views/text/command-line.js'
import type { TextLine } from '../../views/text/lines.js'
import { noteProblems } from '../../views/text/noted.js'
import { dangerLines, nextStepLines, screenWidth } from '../../views/text/steps-text.js'
import { counted, numberText } from '../../views/text/words.js'
import type { RepairGiven } from '../options/repair.js'
import type { CommandContext } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { withCluster } from './connected.js'
import { guidePortsOf } from './guide-session.js'
import { seenFolder } from './journals.js'
import { partitionsNamed } from './named-partitions.js'

/** `repair --broker N` without a directory: all of that broker that failed, each with its gate, for one start brings all of them back. */
export function listRepairs(context: CommandContext, options: RepairGiven): Promise<number> {
  const writtenOff = new Set(partitionsNamed(options.writeOff ?? [], '--write-off'))
  return withCluster(context, options, async (connected) => {
    const { cluster, name, readOnly, requestTimeoutMs, connection } = connected
    const { output, interruption } = context
    const found = await interruption.whileReading(
      readBrokerRepairs(cluster, options.broker, {
        durationMs: requestTimeoutMs,
        writtenOff,
        placements: nodeDirectoriesStore(seenFolder()),
        ports: guidePortsOf(connected),
      }),
    )
    noteProblems(
      output,
      found.snapshot.problems.filter(({ code }) => code !== 'brokerDown'),
    )
    for (const problem of found.problems) output.note(`warning: ${problem}`)
    const { guide } = found
    if (output.json) {
      for (const line of dangerLines(guide, screenWidth(output.columns))) output.note(line)
      output.document({
        broker: found.broker,
        repairs: found.repairs.map(repairInShort),
        unreadDisks: disksToSave(guide.incident.remembered, guide.view.snapshot).filter(
          ({ broker }) => broker === found.broker,
        ),
      })
    } else {
      output.text([
        clusterHeading(found.snapshot, name, readOnly),
        ...listText(found, output.columns),
        ...found.repairs.flatMap(({ broker, path }) => [
          `How ${path} is repaired:`,
          ...runLines(connection, repairWords(broker, path, { writtenOff: [...writtenOff] }), output.columns),
        ]),
        ...nextStepLines(guide, connection, output.columns),
      ])
    }
    return EXIT.done
  })
}

function repairInShort({ broker, path, phase, directory, brokerState, held, gate }: RepairReading) {
  return {
    broker,
    logDir: path,
    brokerState,
    phase,
    standing: directory.standing.kind,
    partitions: held.partitions.length,
    gate: {
      open: gate.open,
      holds: gate.holds.map(({ topic, partition, reason }) => ({ topic, partition, reason })),
      noGoAhead: gate.noGoAhead,
    },
  }
}

function listText({ broker, repairs, paths }: BrokerRepairs, width: number | null): TextLine[] {
  if (repairs.length === 0) {
    return [`Nothing to repair: no log directory of broker ${broker} is known to have failed (${paths.join(', ')}).`]
  }
  const unsafe = (how: string, gate: Gate): string[] =>
    gate.open ? [] : [`Not safe to start broker ${broker} with ${how}: ${gateLines(gate, broker).join('; ')}.`]
  return [
    ...columns(
      [
        { title: 'LOG DIRECTORY', mayCut: true },
        { title: 'STATE' },
        { title: 'REPLICAS', align: 'right' },
        { title: 'WITHOUT LEADER', short: 'LEADERLESS', align: 'right' },
        { title: 'GATE' },
      ],
      repairs.map(({ path, phase, held, gate }) => [
        path,
        PHASE_WORDS[phase],
        numberText(held.partitions.length),
        numberText(held.partitions.filter(({ leader }) => leader === null).length),
        gate.open ? 'open' : `SHUT${gate.holds.length === 0 ? '' : ` by ${counted(gate.holds.length, 'partition')}`}`,
      ]),
      width,
    ),
    ...repairs.slice(0, 1).flatMap(({ starts }) => unsafe('its old disks', starts.intact)),
    ...repairs.flatMap(({ path, gate }) => unsafe(`an empty ${path}`, gate)),
  ]
}

const PHASE_WORDS: Readonly<Record<RepairReading['phase'], string>> = {
  nothing: 'online',
  failed: 'OFFLINE',
  away: 'broker down',
  emptyBack: 'EMPTY, may lead',
  wiped: 'maybe wiped',
  catchingUp: 'catching up',
  unknown: 'unknown',
}
