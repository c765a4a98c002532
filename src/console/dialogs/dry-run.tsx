import { useCallback, useContext, useMemo, useState } from 'react'
import type { Selection } from '../../assessment/plan/select-partitions.js'
import { partitionsText } from '../../assessment/steps/words.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { DryRunPreview } from '../../recovery/drive/ports/operator.js'
import { type Document, sentences } from '../../views/document.js'
import { dryRunView } from '../../views/dry-run.js'
import { inTwoColumns } from '../components/figures.js'
import { Pager } from '../components/pager.js'
import { FRAME } from '../components/panel.js'
import { useAsync } from '../hooks/use-async.js'
import { useConsole } from '../hooks/use-console.js'
import { stepRows, wholeSteps } from '../tabs/step-rows.js'
import { Room } from '../terminal/screen.js'

/**
 * Lays a dry run out for a panel. `summary` has the figures, the remaining steps and their risks, and is the part that
 * the operator must have seen before approving it.
 */
export function useDryRunDocument(path: DryRunPreview | null | undefined) {
  const width = useContext(Room).width - FRAME.width
  return useMemo(() => {
    if (!path) return null
    const { title, head, brief, remarks, details } = dryRunView(path)
    const rows = stepRows(path).filter(({ forecast }) => forecast !== null)
    const summary: Document = [
      ...inTwoColumns(head, width),
      ...wholeSteps(rows, width),
      ...sentences(markedTexts(path)),
      ...brief,
    ]
    const scope = path.dryRun.assessment.choices.selection === undefined ? '' : ' for the marked partitions'
    const demo = [...path.onHosts.values()].includes('demo') ? 'The demo does the work on the hosts for you.' : null
    return { title: `${title}${scope}`, summary, remarks: [...sentences([demo], 'muted'), ...remarks], details }
  }, [path, width])
}

/** Says which unmarked partitions the steps for the marked ones also affect, and what they leave for later. */
function markedTexts({ dryRun: { assessment, steps, totals } }: DryRunPreview): (string | null)[] {
  const { selection } = assessment.choices
  if (selection?.kind !== 'named') return []
  const marked = new Set(selection.partitions.map(partitionName))
  const ofKind = (kind: string) => steps.flatMap(({ step }) => (step.kind === kind ? step.partitions : []))
  const unmarked = (kind: string) => ofKind(kind).filter((one) => !marked.has(partitionName(one)))
  const others = unmarked('elect')
  const elected =
    others.length === 0
      ? 'Only marked partitions are elected.'
      : `The steps also elect ${partitionsText(others)}, which you have not marked.`
  return [
    ofKind('elect').length === 0 ? null : elected,
    unmarked('save').length === 0
      ? null
      : 'The save covers unmarked partitions too, as their records are also at risk.',
    totals.saved > 0 && steps.every(({ step }) => step.kind !== 'produce')
      ? 'The replay of the saved records comes later: press r again after these steps.'
      : null,
  ]
}

/** Shows what the key `r` would do. The dry run is not refreshed, so that its lines do not move while they are read. */
export function DryRun({ selection, onClose }: { readonly selection: Selection | null; readonly onClose: () => void }) {
  const { model, data } = useConsole()
  const { assessment, isCurrent } = data.steps
  const [opened, setOpened] = useState<typeof assessment>(null)
  if (opened === null && assessment !== null && (isCurrent || data.work !== null)) setOpened(assessment)
  const { value, problem } = useAsync(
    useCallback(async () => opened && model.dryRun(opened, selection, true), [model, opened, selection]),
  )
  const view = useDryRunDocument(value)
  const hasSteps = (value?.dryRun.steps.length ?? 0) > 0
  const document = useMemo((): Document => {
    if (view === null) return sentences([problem ?? 'The steps are being worked out.'])
    return hasSteps ? [...view.summary, ...view.remarks, ...view.details] : sentences(['No step is left.'])
  }, [view, hasSteps, problem])
  return (
    <Pager
      title={view !== null && hasSteps ? `Dry run: ${view.title}` : 'Dry run'}
      document={document}
      hints={[hasSteps && ['r', 'run these steps; it asks first']]}
      onClose={onClose}
    />
  )
}
