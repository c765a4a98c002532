import { useCallback, useContext, useMemo } from 'react'
import type { Assessment } from '../../assessment/assessment.js'
import type { Selection } from '../../assessment/plan/select-partitions.js'
import { endsByItself } from '../../assessment/steps/step-queries.js'
import { type Shortfall, shortfallOf, shownOutcomes } from '../../incident/outcome/outcome.js'
import { capitalized, counted } from '../../lib/text/wording.js'
import { stepProgressText } from '../../recovery/drive/ports/meter.js'
import { commandLinesOf, type DryRunPreview } from '../../recovery/drive/ports/operator.js'
import { type Document, sentences } from '../../views/document.js'
import { dryRunView } from '../../views/dry-run.js'
import { endingView } from '../../views/ending.js'
import { incidentSummaryOf } from '../../views/incident-summary.js'
import { span, type Token } from '../../views/layout/line.js'
import { outcomeOffers, STATE_WORDS } from '../../views/outcome.js'
import { waitCauseTexts } from '../../views/service.js'
import { stepView } from '../../views/step-preview.js'
import { hostAdvice } from '../../views/steps-text.js'
import { heldSentences } from '../../views/supervised-nodes.js'
import { keepStoppedText } from '../components/banner.js'
import { inTwoColumns } from '../components/figures.js'
import { Hints } from '../components/hints.js'
import { Lines, linesOf } from '../components/line.js'
import { FRAME, Panel } from '../components/panel.js'
import { progressBar } from '../components/progress-bar.js'
import { Table } from '../components/table.js'
import { useAsync } from '../hooks/use-async.js'
import { useConsole } from '../hooks/use-console.js'
import { useCursor } from '../hooks/use-cursor.js'
import { type ConsoleData, commandOn, type Place } from '../model/console-data.js'
import { skipOfferOf } from '../model/skip-offer.js'
import { type Look, LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'
import { useKeys } from '../terminal/use-keys.js'
import { runRows, type StepRow, stepColumns, stepRows, titleOf } from './step-rows.js'

interface StepsProps {
  readonly selection: Selection | null
  readonly show: (title: string, document: Document) => void
}

const keyOf = ({ step }: StepRow): string => step.id

/** The minimum height of the list of steps, however long the text below it is. */
const LEAST_LIST = FRAME.height + 3

/** The Steps tab: the recovery's totals and its list of steps, and below them a panel about the present step. */
export function StepsTab({ selection, show }: StepsProps) {
  const { model, data } = useConsole()
  const { work, steps, place } = data
  const look = useContext(LookContext)
  const { width, height } = useContext(Room)
  const whole = steps.assessment
  const loaded = useAsync(useCallback(async () => whole && model.dryRun(whole, selection), [model, whole, selection]))
  const path = loaded.value
  const listed = useMemo(() => (path === null ? [] : stepRows(path)), [path])
  const rows = work === null ? listed : runRows(listed, work.step)
  const view = useMemo(() => path && dryRunView(path), [path])
  const ending = useMemo(() => (whole?.steps.length === 0 ? endingOf(whole, place) : null), [whole, place])

  const left = rows.filter(({ forecast }) => forecast !== null)
  const [current] = left
  const cursor = useCursor(rows, { keyOf, follows: current === undefined ? rows.length - 1 : rows.indexOf(current) })
  const isBrowsing = cursor.row !== undefined && cursor.row !== (current ?? rows.at(-1))
  const now = (isBrowsing ? null : stateOf(data, ending, current, look)) ?? aboutStep(cursor.row, path, loaded.problem)
  const details = (): Document => [...(isBrowsing ? [] : now.body), ...stepDetails(cursor.row, path, isBrowsing)]
  useKeys({ enter: () => show(now.heading, ending && !isBrowsing ? now.body : details()), esc: cursor.reset })

  const inner = width - FRAME.width
  const nowLines = linesOf(now.body, inner, look)
  const wanted = FRAME.height + Math.max(3, nowLines.length)
  const nowHeight = rows.length === 0 ? height - 1 : Math.min(wanted, height - 1 - LEAST_LIST)
  const listHeight = height - 1 - nowHeight
  const figures = view === null || left.length === 0 ? [] : linesOf(inTwoColumns(view.head, inner), inner, look)
  const shownFigures = figures.length <= listHeight - LEAST_LIST ? figures : []
  const hidden = nowLines.length - (nowHeight - FRAME.height)
  const scope = selection === null ? '' : ' for the marked partitions'
  const title =
    view === null || current === undefined
      ? `${counted(rows.length, 'step')} done`
      : work === null
        ? `${view.title}${scope}`
        : `Recovering${scope}: step ${rows.indexOf(current) + 1} of about ${rows.length}`
  const next = current?.forecast?.step
  const skip = whole === null ? 'none' : skipOfferOf(whole).kind
  return (
    <>
      {rows.length > 0 && (
        <Panel title={title} height={listHeight}>
          <Lines lines={shownFigures} />
          <Table columns={stepColumns(look, work)} cursor={cursor} above={shownFigures.length} />
        </Panel>
      )}
      <Panel
        title={[...(now.turn === undefined ? [] : [span(...now.turn), ' ']), span('title', now.heading)]}
        footer={hidden > 0 ? [span('key', `${look.glyphs.below} ${counted(hidden, 'more line')}: enter`)] : ''}
        height={nowHeight}
      >
        <Lines lines={nowLines.slice(0, nowHeight - FRAME.height)} />
      </Panel>
      <Hints
        hints={[
          work !== null && ['ctrl-c', 'stop'],
          work === null && next !== undefined && ['r', selection === null ? 'recover' : 'recover marked'],
          work === null && next !== undefined && ['d', 'dry run'],
          isBrowsing && ['esc', 'back to the next step'],
          ['i', 'timeline, saved records'],
          work === null && skip !== 'none' && ['s', skip],
          ['enter', 'details'],
          ['?', 'help'],
          work === null && ['q', 'quit'],
        ]}
      />
    </>
  )
}

/** The contents of the lower panel. `turn` is the label before its heading, such as RUNNING or WAITING FOR YOU. */
interface Now {
  readonly turn?: readonly [Token, string]
  readonly heading: string
  readonly body: Document
}

const YOUR_TURN = ['active', ' WAITING FOR YOU '] as const
const FAILED = ['alarm', ' FAILED '] as const

const headingOf = ({ title }: { readonly title: string }): string => title.replace(/\.$/, '')

/** The lower panel for the running step, the next step or the end of the recovery. Null until the steps are known. */
function stateOf(data: ConsoleData, ending: Now | null, current: StepRow | undefined, look: Look): Now | null {
  const { work, runEnd, steps } = data
  const { assessment, isCurrent, waiting } = steps
  const bar = (progress: { share: number | null; text: string } | null | undefined): Document => {
    if (!progress) return []
    const drawn = progress.share === null ? [] : [{ line: progressBar(progress.share, 40, look) }]
    return [...drawn, { sentence: progress.text }]
  }
  if (work !== null) {
    const { step, text, isByHand, notes, commands } = work
    return {
      turn: isByHand ? YOUR_TURN : ['label.yellow', ' RUNNING '],
      heading: step === null ? '' : headingOf(step),
      body: [
        // The border may cut a long title, and work by hand depends on all of it.
        ...sentences([isByHand ? (step?.title ?? null) : null], 'title'),
        ...sentences([text || (step?.reason ?? null)]),
        ...commands.map((command) => ({ command })),
        ...bar(work.progress),
        ...sentences(notes, 'warning'),
      ],
    }
  }
  if (assessment === null) return null
  const result = sentences(
    runEnd?.texts ?? [],
    ({ done: 'ok', paused: 'warning', failed: 'danger' } as const)[runEnd?.kind ?? 'done'],
  )
  if (!isCurrent) return { heading: 'The steps are being updated', body: result }
  if (ending !== null)
    return runEnd?.kind === 'failed' ? { ...ending, turn: FAILED, body: [...result, ...ending.body] } : ending
  const next = current?.forecast?.step
  if (next === undefined) return { heading: 'No step is left for the marked partitions', body: result }
  return {
    turn: runEnd?.kind === 'failed' ? FAILED : endsByItself(next) ? ['label.yellow', ' WAITING '] : YOUR_TURN,
    heading: `Next: ${headingOf(next)}`,
    body: [
      ...result,
      ...sentences([keepStoppedText(assessment)], 'warning'),
      // The banner has the reason of an urgent step.
      ...sentences([next.isUrgent ? 'Press r to begin with this step.' : next.reason]),
      ...sentences([current?.isByHand ? hostAdvice(next, assessment) : null, waiting?.stall ?? waiting?.text ?? null]),
      ...(waiting?.commands ?? []).map((command) => ({ command })),
      ...bar(waiting && { share: waiting.share, text: stepProgressText(waiting) }),
      ...sentences(
        [...waitCauseTexts(next, assessment), ...(runEnd?.kind === 'failed' ? heldSentences(assessment) : [])],
        'warning',
      ),
    ],
  }
}

function aboutStep(row: StepRow | undefined, path: DryRunPreview | null, problem: string | null): Now {
  if (row === undefined || path === null)
    return { heading: 'Steps', body: sentences([problem ?? 'The steps are being worked out.']) }
  const when = row.forecast === null ? 'done' : row.forecast.step.state === 'ready' ? 'ready' : 'later'
  return { heading: `${`Step ${row.number}`.trim()}, ${when}: ${titleOf(row)}`, body: sentences([row.step.reason]) }
}

/** What the step changes, its risks, and the command or the work by hand. */
function stepDetails(row: StepRow | undefined, path: DryRunPreview | null, hasReason: boolean): Document {
  if (row === undefined || path === null) return []
  const about = hasReason ? sentences([row.step.title, row.step.reason]) : []
  const { forecast } = row
  if (forecast === null) return about
  const { step } = forecast
  const { assessment } = path.dryRun
  const by = path.onHosts.get(step.id)
  const command = typeof by === 'object' ? by : null
  const preview = { step, assessment, forecast, command, replay: undefined, remedy: undefined, copying: [] }
  const { summary, details } = stepView(preview, true)
  return [
    ...about,
    ...sentences([by === 'hand' && hasReason ? `You do this by hand. ${hostAdvice(step, assessment)}` : null]),
    ...summary,
    ...(command === null ? [] : commandLinesOf(command).map((words) => ({ command: words }))),
    ...details,
  ]
}

const SHORTFALLS: Readonly<Record<Shortfall, string>> = {
  unserved: 'No step can help',
  unlisted: 'Not all topics could be checked',
  failed: 'Online, but records are lost',
  blocked: 'Online, but clients are blocked',
  workLeft: 'Online, but work is left',
}

function endingOf(assessment: Assessment, place: Place): Now {
  const { reading, incident, done } = assessment
  const shortfall = shortfallOf(assessment)
  const wasIncident = done.length > 0 || shownOutcomes(assessment).current.kind !== 'recovered'
  const summary = { ...incidentSummaryOf(incident.progress, reading.missingFolders), folders: [] }
  const { state, document } = endingView(assessment, summary)
  const reached = state !== 'whole' ? capitalized(STATE_WORDS[state]) : wasIncident ? 'Recovered' : 'Nothing to recover'
  const finished = [state === 'whole' ? 'label.green' : 'label.yellow', ' FINISHED '] as const
  const offers = (assessment.offers ?? []).map(({ title }) => title).join(' ')
  return {
    ...(wasIncident && { turn: shortfall === null ? finished : FAILED }),
    heading: shortfall === null ? reached : SHORTFALLS[shortfall],
    body: [
      ...document,
      ...outcomeOffers(assessment).flatMap(({ title, words }) => [
        { sentence: title },
        { command: commandOn(place, ...words) },
      ]),
      ...sentences([offers === '' ? null : `Press r for these optional steps. ${offers}`]),
    ],
  }
}
