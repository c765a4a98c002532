import { useCallback, useContext, useMemo, useState } from 'react'
import type { Selection } from '../../assessment/plan/select-partitions.js'
import type { DryRunPreview } from '../../recovery/drive/ports/operator.js'
import { type Document, sentences, table } from '../../views/document.js'
import { dryRunView } from '../../views/dry-run.js'
import { inTwoColumns } from '../components/figures.js'
import { Pager } from '../components/pager.js'
import { FRAME } from '../components/panel.js'
import { useAsync } from '../hooks/use-async.js'
import { useConsole } from '../hooks/use-console.js'
import { stepColumns, stepRows } from '../tabs/step-rows.js'
import { LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'

/** The figures, the remaining steps and their risks, for a panel. `summary` is what an approval covers. */
export function useDryRunDocument(path: DryRunPreview | null | undefined) {
  const look = useContext(LookContext)
  const width = useContext(Room).width - FRAME.width
  return useMemo(() => {
    if (!path) return null
    const { title, head, brief, remarks, details } = dryRunView(path)
    const rows = stepRows(path).filter(({ forecast }) => forecast !== null)
    const summary: Document = [...inTwoColumns(head, width), ...table(stepColumns(look), rows), ...brief]
    const scope = path.dryRun.assessment.choices.selection === undefined ? '' : ' for the marked partitions'
    return { title: `${title}${scope}`, summary, remarks, details }
  }, [path, width, look])
}

/** What `r` would do. It stays as it was worked out, so that its lines do not move while they are read. */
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
